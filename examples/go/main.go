package main

import (
	"context"
	"fmt"
	"time"

	"ringhold.io/ringhold"
)

func main() {
	ctx, client := context.Background(), ringhold.Must(ringhold.Connect())
	defer client.Close()
	sessions := client.Keyspace("default").Prefix("session/").Strings()
	for range 1000 {
		ringhold.Must(sessions.Increment(ctx, "visits", 1))
	}
	lock := ringhold.Must(sessions.Lock(ctx, "{grace}.lock", 15*time.Second))
	defer lock.Unlock()
	watch := ringhold.Must(sessions.Prefix("{grace}/").Watch(ctx))
	ringhold.Must(sessions.Put(ctx, "{grace}/cart", "book", ringhold.TTL(30*time.Minute)))
	ringhold.Must(sessions.Update(ctx, "{grace}/cart", func(old string) string { return old + ",gift" }))
	ringhold.Must(sessions.DeletePrefix(ctx, "{grace}/", lock.Fence()))
	fmt.Println("first change:", ringhold.Must(watch.Next()).Value)
}
