package ringhold

import (
	"context"
	"testing"
	"time"
)

func TestAWatchResumes(t *testing.T) {
	changeAfterTheNodeDies := func(ctx context.Context, f *fake) string {
		watch := Must(f.store.Watch(ctx))
		Must(f.store.Put(ctx, "before", "v"))
		Must(watch.Next())
		f.servers["a:1"].Stop()
		Must(f.store.Put(ctx, "meanwhile", "v"))
		defer time.AfterFunc(time.Minute, func() { f.store.Put(ctx, "later", "v") }).Stop()
		return Must(watch.Next()).Key
	}
	onFake(t, "without a gap or a repetition", func(t *testing.T, ctx context.Context, f *fake) {
		same(t, changeAfterTheNodeDies(ctx, f), "meanwhile")
	})
	onFake(t, "control: without positions it misses a change", func(t *testing.T, ctx context.Context, f *fake) {
		f.ignoresPositions = true
		same(t, changeAfterTheNodeDies(ctx, f), "later")
	})
	onFake(t, "after silence, and after the stream has ended", func(t *testing.T, ctx context.Context, f *fake) {
		f.plan("Watch", hangs, func(context.Context, func() error) error { return nil })
		watch := Must(f.store.Watch(ctx))
		Must(f.store.Put(ctx, "k", ""))
		Must(f.store.Delete(ctx, "k"))
		same(t, Must(watch.Next()).Deleted, false)
		same(t, Must(watch.Next()).Deleted, true)
	})
	onFake(t, "after it has reported an outage", func(t *testing.T, ctx context.Context, f *fake) {
		f.plan("Watch", always(isOverloaded)...)
		watch := Must(f.store.Watch(ctx))
		Must(f.store.Put(ctx, "k", "v"))
		is(t, errorOf(watch.Next()), ErrUnavailable, context.DeadlineExceeded)
		f.plan("Watch")
		same(t, Must(watch.Next()).Key, "k")
	})
	onFake(t, "from a position before the unread changes", func(t *testing.T, ctx context.Context, f *fake) {
		watch := Must(f.store.Watch(ctx))
		Must(f.store.Put(ctx, "first", "v"))
		Must(f.store.Put(ctx, "second", "v"))
		Must(watch.Next())
		same(t, Must(Must(f.store.WatchFrom(ctx, watch.Position())).Next()).Key, "first")
	})
	onFake(t, "but not if the history is gone", func(t *testing.T, ctx context.Context, f *fake) {
		f.plan("Watch", refuses(HistoryGone))
		var last error
		for _, last = range Must(f.store.Watch(ctx)).Changes() {
		}
		is(t, last, ErrRefused, HistoryGone)
	})
}

func TestAWatch(t *testing.T) {
	onFake(t, "of one key sees no longer key, and can be closed while it waits", func(t *testing.T, ctx context.Context, f *fake) {
		watch := Must(f.store.WatchKey(ctx, "ada"))
		position := watch.Position()
		for _, key := range []string{"adam", "ada\x00", "ada"} {
			Must(f.store.Put(ctx, key, "v"))
		}
		same(t, Must(watch.Next()).Key, "ada")
		same(t, Must(Must(f.store.WatchKeyFrom(ctx, "ada", position)).Next()).Key, "ada")
		time.AfterFunc(time.Minute, watch.Close)
		is(t, errorOf(watch.Next()), ErrRefused, Reason("CLOSED"))
		same(t, ctx.Err(), nil)
	})
	onFake(t, "that has ended does not invite another try", func(t *testing.T, ctx context.Context, f *fake) {
		short, cancel := context.WithCancel(ctx)
		canceled, closed := Must(f.store.Watch(short)), Must(f.store.Watch(ctx))
		time.AfterFunc(time.Minute, cancel)
		for range 2 {
			is(t, errorOf(canceled.Next()), ErrRefused, Reason("CLOSED"), context.Canceled)
		}
		f.client.Close()
		is(t, errorOf(closed.Next()), ErrRefused, Reason("CLOSED"))
	})
	onFake(t, "may be idle for longer than the timeout", func(t *testing.T, ctx context.Context, f *fake) {
		f.connect(t, Config{Endpoints: []string{"a:1"}, Timeout: 200 * time.Millisecond})
		watch := Must(f.store.Watch(ctx))
		is(t, errorOf(f.store.WatchFrom(ctx, watch.Position())), nil)
		defer time.AfterFunc(time.Minute, func() { f.store.Put(ctx, "k", "v") }).Stop()
		is(t, errorOf(watch.Next()), nil)
	})
}
