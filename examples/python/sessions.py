from datetime import timedelta

import ringhold

with ringhold.connect() as client:
    sessions = client.keyspace("default").prefix("session/").strings()

    with sessions.watch(key="ada") as changes:
        sessions.put("ada", "cart=3", ttl=timedelta(minutes=30))
        print("changed:", next(changes).key)
    print(sessions.update("ada", lambda old: old + ",gift", initial=""))

    for _ in range(1000):
        sessions.increment("visits")  # counts once, even if the leader dies
    print("visits:", sessions.get("visits"))

    with sessions.lock("{guest}lock") as lock:
        sessions.put("{guest}/1", "cart=0", fence=lock.fence)
        print("deleted:", sessions.delete_prefix("{guest}/", fence=lock.fence))
