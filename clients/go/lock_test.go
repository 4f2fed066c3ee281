package ringhold

import (
	"context"
	"testing"
	"time"
)

func TestALock(t *testing.T) {
	isFreeAfterAMinute := func(ctx context.Context, f *fake) bool {
		waiting, cancel := context.WithCancel(ctx)
		Must(f.store.Lock(waiting, "lock", lockTTL))
		cancel()
		f.plan("RenewLease", hangs)
		time.Sleep(time.Minute)
		_, acquired, err := f.store.TryLock(ctx, "lock", lockTTL)
		return Must(acquired, err)
	}
	onFake(t, "outlasts its context and a silent node", func(t *testing.T, ctx context.Context, f *fake) {
		same(t, isFreeAfterAMinute(ctx, f), false)
	})
	onFake(t, "control: without renewals another takes it", func(t *testing.T, ctx context.Context, f *fake) {
		f.ignoresRenewals = true
		same(t, isFreeAfterAMinute(ctx, f), true)
	})
	onFake(t, "ends for its holder first, also if answers are slow", func(t *testing.T, ctx context.Context, f *fake) {
		slow := func(ctx context.Context, apply func() error) error {
			defer sleep(ctx, time.Second)
			return apply()
		}
		f.plan("RenewLease", append([]fault{slow}, always(hangs)...)...)
		lock := Must(f.store.Lock(ctx, "lock", lockTTL))
		<-lock.Lost()
		same(t, lock.Held(), false)
		f.mutex.Lock()
		defer f.mutex.Unlock()
		same(t, time.Now().After(f.leaseEnd), false)
	})
	onFake(t, "that is broken harms neither the data nor its successor", func(t *testing.T, ctx context.Context, f *fake) {
		lock := Must(f.store.Lock(ctx, "lock", lockTTL))
		Must(f.store.Put(ctx, "k", "v", lock.Fence()))
		Must(f.store.Put(ctx, "lock", "successor"))
		is(t, errorOf(f.store.Update(ctx, "k", exclaim, lock.Fence())), ErrRefused, Fenced)
		same(t, Must(f.store.Update(ctx, "k", exclaim)), "v!") // control: without the fence it gets through
		time.Sleep(lockTTL / 2)
		same(t, lock.Held(), false)
		is(t, lock.Unlock(), nil)
		same(t, f.value("lock"), "successor")
	})
	onFake(t, "waits for its holder", func(t *testing.T, ctx context.Context, f *fake) {
		first := Must(f.store.Lock(ctx, "lock", lockTTL))
		time.AfterFunc(time.Minute, func() { first.Unlock() })
		second := Must(f.store.Lock(ctx, "lock", lockTTL))
		same(t, []bool{first.Held(), second.Held(), second.Token() > first.Token()}, "[false true true]")
	})
	onFake(t, "is called taken when the deadline ends the wait", func(t *testing.T, ctx context.Context, f *fake) {
		Must(f.store.Lock(ctx, "lock", lockTTL))
		ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
		defer cancel()
		is(t, errorOf(f.store.Lock(ctx, "lock", lockTTL)), ErrRefused, ConditionFailed, context.DeadlineExceeded)
		same(t, f.client.nodes.current.Load().address, "a:1")
	})
	onFake(t, "is held after a first renewal longer than its time to live", func(t *testing.T, ctx context.Context, f *fake) {
		mute := func(ctx context.Context, apply func() error) error {
			apply()
			return hangs(ctx, nil)
		}
		f.plan("AcquireLease", hangs)
		f.plan("RenewLease", mute, mute, mute, mute)
		same(t, Must(f.store.Lock(ctx, "lock", lockTTL)).Held(), true)
	})
	onFake(t, "is held after a wait longer than its time to live", func(t *testing.T, ctx context.Context, f *fake) {
		f.plan("AcquireLease", hangs, hangs)
		same(t, Must(f.store.Lock(ctx, "lock", lockTTL)).Held(), true)
	})
}
