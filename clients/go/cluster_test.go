package ringhold

import (
	"context"
	"testing"
	"time"
)

func TestANodeOfAnotherCluster(t *testing.T) {
	for name, c := range map[string]struct {
		endpoints []string
		cluster   string
		requests  int
	}{
		"gets no request at the address of a member": {[]string{"a:1"}, "other", 0},
		"gets none behind a tunnel":                  {[]string{"tunnel:1"}, "other", 0},
		"gets none if it is too old to refuse":       {[]string{"tunnel:1"}, "", 0},
		"gets none as a mistaken endpoint":           {[]string{"a:1", "b:1"}, "other", 0},
		"ends no call by refusing our login":         {[]string{"a:1", "b:1"}, "secured", 0},
		"control: one of our cluster gets it":        {[]string{"a:1"}, "ours", 1},
	} {
		onFake(t, name, func(t *testing.T, ctx context.Context, f *fake) {
			f.clusters["b:1"] = c.cluster
			f.connect(t, Config{Endpoints: c.endpoints})
			f.plan("Put", isOverloaded)
			is(t, errorOf(f.store.Put(ctx, "k", "v")), nil)
			same(t, f.requestsAt("b:1"), c.requests)
			f.servers["a:1"].Stop()
			f.store.Put(ctx, "k", "v")
			same(t, f.requestsAt("b:1"), 2*c.requests)
		})
	}
}

func TestAClusterThatIsNoRecovery(t *testing.T) {
	become := func(f *fake, id string) {
		f.locked(func() { f.clusters["a:1"], f.clusters["b:1"] = id, id; clear(f.served) })
	}
	for name, next := range map[string]string{"the own is back": "ours", "a recovery comes": "recovered"} {
		onFake(t, "gets nothing until "+name, func(t *testing.T, ctx context.Context, f *fake) {
			Must(f.store.Put(ctx, "k", "old"))
			become(f, "stranger")
			for _, err := range []error{errorOf(f.store.Put(ctx, "k", "new")), errorOf(f.store.Update(ctx, "k", exclaim)), errorOf(f.store.Watch(ctx))} {
				is(t, err, ErrRefused)
				is(t, err, WrongCluster)
			}
			same(t, f.requestsAt("a:1")+f.requestsAt("b:1"), 0)
			become(f, next)
			same(t, Must(f.store.Update(ctx, "k", exclaim)), "old!")
		})
	}
}

func TestInARecoveredCluster(t *testing.T) {
	// The new cluster gives the key the version 1, which it had in the old one.
	recreateWith := func(f *fake, key string) {
		f.recreate()
		f.locked(func() { Must(f.set([]byte("p/"+key), []byte("theirs"), nil)) })
	}
	for name, faults := range map[string][]fault{"from its endpoint": nil, "from a learned address": {isOverloaded}} {
		onFake(t, "the client goes on "+name, func(t *testing.T, ctx context.Context, f *fake) {
			f.plan("Put", faults...)
			Must(f.store.Put(ctx, "k", "old"))
			f.recreate()
			Must(f.store.Put(ctx, "k", "new"))
			f.servers["a:1"].Stop()
			same(t, Must(f.store.Update(ctx, "k", exclaim)), "new!")
		})
	}
	onFake(t, "a write in doubt is not repeated", func(t *testing.T, ctx context.Context, f *fake) {
		f.plan("Put", func(ctx context.Context, apply func() error) error {
			defer f.recreate()
			return losesAnswer(ctx, apply)
		})
		is(t, errorOf(f.store.Put(ctx, "k", "v")), ErrIndeterminate)
		same(t, f.value("k"), "")
	})
	for name, run := range map[string]func(ctx context.Context, f *fake, midway func()) error{
		"a write with a version": func(ctx context.Context, f *fake, _ func()) error {
			recreateWith(f, "k")
			return errorOf(f.store.Put(ctx, "k", "v", IfVersion(1)))
		},
		"an update": func(ctx context.Context, f *fake, midway func()) error {
			return errorOf(f.store.Update(ctx, "k", func(old string) string { midway(); return old }))
		},
		"a transaction": func(ctx context.Context, f *fake, midway func()) error {
			return errorOf(exclaimIn(ctx, f, func(int) error { midway(); return nil }))
		},
		"a scan": func(ctx context.Context, f *fake, midway func()) (err error) {
			for _, err = range f.store.Scan(ctx) {
				midway()
			}
			return err
		},
		"a statement": func(ctx context.Context, f *fake, midway func()) (err error) {
			for _, err = range f.client.SQLPages(ctx, "DELETE") {
				midway()
			}
			if halfway, ok := err.(*Error); ok {
				return Reason(halfway.Metadata["part_reason"])
			}
			return err
		},
		"a delete of a prefix": func(ctx context.Context, f *fake, midway func()) error {
			f.plan("DeleteMany", func(ctx context.Context, _ func() error) error { midway(); return isOverloaded(ctx, nil) })
			return errorOf(f.store.DeletePrefix(ctx, ""))
		},
		"a watch": func(ctx context.Context, f *fake, _ func()) error {
			watch := Must(f.store.Watch(ctx))
			recreateWith(f, "k")
			return errorOf(watch.Next())
		},
	} {
		onFake(t, name+" does not go on", func(t *testing.T, ctx context.Context, f *fake) {
			Must(f.store.Put(ctx, "k", "ours"))
			is(t, run(ctx, f, func() {
				recreateWith(f, "k")
				f.store.Get(ctx, "k") // another call takes the client to the new cluster
			}), WrongCluster)
			same(t, f.value("k"), "theirs")
		})
	}
	useOldLock := func(ctx context.Context, f *fake) []any {
		lock := Must(f.store.Lock(ctx, "lock", lockTTL))
		recreateWith(f, "lock")
		time.Sleep(lockTTL / 2)
		held := lock.Held()
		f.store.Put(ctx, "k", "put", lock.Fence())
		f.client.Transact(ctx, func(tx *Transaction) error { return f.store.In(tx).Put("t", "transacted", lock.Fence()) })
		return []any{held, lock.Unlock(), f.value("k"), f.value("t"), f.value("lock")}
	}
	onFake(t, "a lock and its fence do not count", func(t *testing.T, ctx context.Context, f *fake) {
		same(t, useOldLock(ctx, f), []any{false, nil, "", "", "theirs"})
	})
	onFake(t, "a lock is lost before its next renewal", func(t *testing.T, ctx context.Context, f *fake) {
		old := Must(f.store.Lock(ctx, "lock", time.Hour))
		f.recreate()
		current := Must(f.store.Lock(ctx, "lock", time.Hour))
		same(t, []bool{old.Held(), current.Held()}, "[false true]")
	})
	onFake(t, "control: they do if the nodes ignore the id", func(t *testing.T, ctx context.Context, f *fake) {
		f.ignoresClusterIDs = true
		same(t, useOldLock(ctx, f), []any{true, nil, "put", "transacted", ""})
	})
	onFake(t, "a fence of that cluster works in a client that knew the old one", func(t *testing.T, ctx context.Context, f *fake) {
		idle := f.store
		Must(idle.Put(ctx, "k", "old"))
		f.recreate()
		f.connect(t, Config{Endpoints: []string{"a:1"}})
		is(t, errorOf(idle.Put(ctx, "k", "new", Must(f.store.Lock(ctx, "lock", lockTTL)).Fence())), nil)
	})
}
