package ringhold

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// A proxiedWrite is one way in which a write can travel.
type proxiedWrite struct {
	name, method string
	isShared     bool
	send         func(context.Context, *fake) error
}

func sqlWrite(ctx context.Context, f *fake) error {
	for _, err := range f.client.SQLPages(ctx, "UPDATE default SET n = n + 1") {
		return err
	}
	return nil
}

func update(ctx context.Context, f *fake) error { return f.store.Available().Increment(ctx, "n", 1) }

func increment(ctx context.Context, f *fake) error { return errorOf(f.store.Increment(ctx, "n", 1)) }

var (
	writesWithoutIdentity = []proxiedWrite{{"SQL", "Sql", false, sqlWrite}, {"update", "Update", false, update}, {"shared update", "Update", true, update}}
	writesWithIdentity    = []proxiedWrite{{"increment", "Edit", false, increment}, {"shared increment", "Edit", true, increment}}
)

// onProxy runs a test for each write. A write shares a call only while another one is under way.
func onProxy(t *testing.T, writes []proxiedWrite, test func(*testing.T, context.Context, *fake, resettingProxy, proxiedWrite)) {
	for _, write := range writes {
		onFake(t, write.name, func(t *testing.T, ctx context.Context, f *fake) {
			proxy := f.behindProxy(t, ctx)
			if write.isShared {
				f.plan("Get", hangs)
				go f.store.Get(ctx, "blocked")
			}
			synctest.Wait()
			test(t, ctx, f, proxy, write)
			same(t, f.sharedRequests.Load() > 0, write.isShared)
		})
	}
}

func counts(applied *atomic.Int32) fault {
	return func(_ context.Context, apply func() error) error {
		applied.Add(1)
		return apply()
	}
}

func TestAWriteWithoutIdentityIsNotRepeatedAfterARefusedStream(t *testing.T) {
	onProxy(t, writesWithoutIdentity, func(t *testing.T, ctx context.Context, f *fake, proxy resettingProxy, write proxiedWrite) {
		var applied atomic.Int32
		f.plan(write.method, proxy.ends(refuse, counts(&applied)), counts(&applied))
		is(t, write.send(ctx, f), ErrIndeterminate)
		same(t, applied.Load(), 1)
	})
}

func TestAWriteWithIdentityIsAppliedOnceAfterARefusedStream(t *testing.T) {
	onProxy(t, writesWithIdentity, func(t *testing.T, ctx context.Context, f *fake, proxy resettingProxy, write proxiedWrite) {
		f.plan(write.method, proxy.ends(refuse, passes))
		is(t, write.send(ctx, f), nil)
		same(t, f.value("n"), 1)
	})
}

func TestARefusalAfterARefusedStreamDoesNotSayThatNothingWasChanged(t *testing.T) {
	onProxy(t, writesWithIdentity, func(t *testing.T, ctx context.Context, f *fake, proxy resettingProxy, write proxiedWrite) {
		f.plan(write.method, proxy.ends(refuse, passes), refuses("PERMISSION_DENIED"))
		is(t, write.send(ctx, f), ErrIndeterminate)
		same(t, f.value("n"), 1)
	})
}

func TestEveryWriteGoesOnAtTheSameAddressWhenItsConnectionIsRetired(t *testing.T) {
	onProxy(t, append(writesWithoutIdentity, writesWithIdentity...), func(t *testing.T, ctx context.Context, f *fake, proxy resettingProxy, write proxiedWrite) {
		var applied atomic.Int32
		before := f.client.nodes.current.Load()
		f.plan(write.method, proxy.ends(retireBefore, refuses("NEVER_SEEN")), counts(&applied), counts(&applied))
		is(t, write.send(ctx, f), nil)
		same(t, []any{applied.Load(), f.client.nodes.current.Load() == before}, []any{1, true})
	})
}

// Otherwise a refusal could arrive while the first message is being sent, and gRPC would send that again.
func TestASharedCallIsNotReopenedEvenBeforeItsFirstMessage(t *testing.T) {
	onFake(t, "no message", func(t *testing.T, ctx context.Context, f *fake) {
		proxy := f.behindProxy(t, ctx)
		synctest.Wait()
		proxy.endings <- refuse
		call := newSharedCall(&pipeline{life: ctx, connection: f.client.nodes.current.Load().connection}, time.Now().Add(time.Minute))
		is(t, call.open(), nil)
		call.closeSend()
		<-call.ctx.Done()
		same(t, f.streams.Load(), 1)
	})
}
