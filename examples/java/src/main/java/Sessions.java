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
      var locks = ringhold.keyspace("default").prefix("lock/").strings();
      try (var lock = locks.lock("{guest}", Duration.ofSeconds(15))) {
        sessions.fenced(lock.fence()).put("{guest}/1", "cart=0"); // only while the lock is held
        System.out.println("deleted: " + sessions.fenced(lock.fence()).deletePrefix("{guest}/"));
      }
    }
  }
}
