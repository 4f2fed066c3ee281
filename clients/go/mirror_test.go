package ringhold

import (
	"context"
	"testing"
	"time"
)

func TestAMirror(t *testing.T) {
	later := func(mirror *Mirror[string]) map[string]string {
		time.Sleep(30 * time.Second)
		return Must(mirror.All())
	}
	onFake(t, "follows puts and deletes, also when its node dies", func(t *testing.T, ctx context.Context, f *fake) {
		Must(f.store.Put(ctx, "a", "1"))
		Must(f.store.Put(ctx, "b", "1"))
		mirror := Must(f.store.Mirror(ctx))
		same(t, Must(mirror.All()), "map[a:1 b:1]")
		f.servers["a:1"].Stop()
		f.plan("GetMany", always(isOverloaded)[:12]...)
		Must(f.store.Delete(ctx, "a"))
		Must(f.store.Put(ctx, "b", "2"))
		Must(f.store.Put(ctx, "c", ""))
		same(t, later(mirror), "map[b:2 c:]")
	})
	onFake(t, "hides and frees a value that has expired", func(t *testing.T, ctx context.Context, f *fake) {
		Must(f.store.Put(ctx, "loaded", "v", TTL(3*time.Second)))
		Must(f.store.Put(ctx, "watched", "v"))
		mirror := Must(f.store.Mirror(ctx))
		Must(f.store.Put(ctx, "watched", "v", TTL(3*time.Second)))
		same(t, len(Must(mirror.All())), 2)
		time.Sleep(4 * time.Second)
		_, found, _ := mirror.Get("watched")
		same(t, []any{found, Must(mirror.All())}, "[false map[]]")
		later(mirror)
		mirror.read(func() { same(t, len(mirror.entries), 0) })
	})
	onFake(t, "never goes back to a state from before its load", func(t *testing.T, ctx context.Context, f *fake) {
		f.watchesSlowly = true
		watch := Must(f.store.Watch(ctx))
		f.plan("Scan", func(_ context.Context, scan func() error) error {
			Must(f.store.Put(ctx, "deleted", "v"))
			Must(f.store.Put(ctx, "kept", "old"))
			Must(f.store.Delete(ctx, "deleted"))
			Must(f.store.Delete(ctx, "kept"))
			Must(f.store.Put(ctx, "kept", "new"))
			return scan()
		})
		mirror := Must(f.store.Mirror(ctx))
		same(t, Must(watch.Next()).Key, "deleted") // control: a copy that trusts its watch shows the key now
		for range 20 {
			time.Sleep(300 * time.Millisecond)
			same(t, Must(mirror.All()), "map[kept:new]")
		}
	})
	onFake(t, "reports an outage, and loads again when the history is gone", func(t *testing.T, ctx context.Context, f *fake) {
		Must(f.store.Put(ctx, "k", "v"))
		f.plan("Watch", always(isOverloaded)...)
		mirror := Must(f.store.Mirror(ctx))
		Must(f.store.Delete(ctx, "k"))
		same(t, later(mirror), "map[k:v]")
		is(t, mirror.Err(), ErrUnavailable)
		f.plan("Watch", refuses(HistoryGone))
		same(t, later(mirror), "map[]")
		is(t, mirror.Err(), nil)
	})
	onFake(t, "drops the keys of a cluster that was replaced", func(t *testing.T, ctx context.Context, f *fake) {
		Must(f.store.Put(ctx, "old", "v"))
		mirror := Must(f.store.Mirror(ctx))
		f.plan("Scan", always(isOverloaded)...)
		f.recreate()
		Must(f.store.Put(ctx, "new", "v"))
		time.Sleep(5 * time.Second)
		is(t, errorOf(mirror.All()), WrongCluster)
		f.plan("Scan")
		same(t, later(mirror), "map[new:v]")
	})
	onFake(t, "refuses reads once it has ended", func(t *testing.T, ctx context.Context, f *fake) {
		short, cancel := context.WithCancel(ctx)
		canceled, closed, last := Must(f.store.Mirror(short)), Must(f.store.Mirror(ctx)), Must(f.store.Mirror(ctx))
		cancel()
		closed.Close()
		is(t, errorOf(canceled.All()), Reason("CLOSED"))
		is(t, errorOf(closed.All()), Reason("CLOSED"))
		f.client.Close()
		is(t, last.Err(), Reason("CLOSED"))
	})
}
