package ringhold

import (
	"context"
	"testing"
	"testing/synctest"

	"ringhold.io/ringhold/internal/api"
)

func TestACount(t *testing.T) {
	countWhile := func(ctx context.Context, f *fake, afterTheFirstStep func()) int {
		for _, key := range []string{"a", "b", "c"} {
			Must(f.store.Put(ctx, key, "v"))
		}
		f.plan("Count", func(_ context.Context, serve func() error) error {
			defer f.locked(afterTheFirstStep)
			return serve()
		})
		return Must(f.store.Count(ctx))
	}
	onFake(t, "stays in one snapshot", func(t *testing.T, ctx context.Context, f *fake) {
		same(t, countWhile(ctx, f, func() { clear(f.entries) }), 3)
	})
	onFake(t, "without a snapshot is caught seeing later writes", func(t *testing.T, ctx context.Context, f *fake) {
		same(t, countWhile(WithSnapshot(ctx, false), f, func() { clear(f.entries) }), 1)
	})
	onFake(t, "begins again when its snapshot ends", func(t *testing.T, ctx context.Context, f *fake) {
		same(t, countWhile(ctx, f, func() { clear(f.entries); clear(f.snapshots) }), 0)
	})
}

func TestAStatementThatIsLeftEarlyEndsItsSnapshot(t *testing.T) {
	onFake(t, "after a break", func(t *testing.T, ctx context.Context, f *fake) {
		for range f.client.SQLPages(WithSnapshot(ctx, true), "SELECT key FROM default") {
			break
		}
		synctest.Wait()
		var last *api.SqlRequest
		f.locked(func() { last = f.last.(*api.SqlRequest) })
		same(t, last.EndSnapshot && last.Cursor == "more", true)
	})
}
