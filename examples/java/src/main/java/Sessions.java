import static io.ringhold.client.WriteOption.ttl;

import io.ringhold.client.Ringhold;
import java.time.Duration;

public class Sessions {
  public static void main(String[] args) {
    try (var ringhold = Ringhold.connect()) {
      var sessions = ringhold.keyspace("default").prefix("session/").strings();
      try (var changes = sessions.watch("ada")) {
        sessions.put("ada", "cart=3", ttl(Duration.ofMinutes(30)));
        System.out.println("changed: " + changes.next().key());
      }
      System.out.println(sessions.update("ada", old -> old + ",gift")); // compare-and-set
      for (int i = 0; i < 1000; i++) {
        sessions.increment("visits", 1); // counts once, even if the leader dies
      }
      try (var lock = sessions.lock("{guest}lock", Duration.ofSeconds(15))) {
        var fenced = sessions.fenced(lock.fence()); // writes only while the lock is held
        fenced.put("{guest}/1", "cart=0");
        System.out.println("deleted: " + fenced.deletePrefix("{guest}/"));
      }
    }
  }
}
