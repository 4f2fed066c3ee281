package ringhold

import (
	"context"
	"iter"
	"runtime"
	"testing"
	"testing/synctest"
	"time"
)

func TestALockIsGivenBack(t *testing.T) {
	grantsSilently := func(ctx context.Context, apply func() error) error {
		apply()
		return hangs(ctx, nil)
	}
	onFake(t, "when its client closes", func(t *testing.T, ctx context.Context, f *fake) {
		lock := Must(f.store.Lock(ctx, "lock", lockTTL))
		f.client.Close()
		same(t, []any{lock.Held(), f.value("lock"), lock.Unlock()}, []any{false, "", nil})
	})
	onFake(t, "when it is granted to a canceled call", func(t *testing.T, ctx context.Context, f *fake) {
		f.plan("AcquireLease", grantsSilently)
		ctx, cancel := context.WithCancel(ctx)
		time.AfterFunc(time.Second, cancel)
		is(t, errorOf(f.store.Lock(ctx, "lock", lockTTL)), ErrIndeterminate, context.Canceled)
		synctest.Wait()
		same(t, f.value("lock"), "")
	})
	onFake(t, "when it is granted to a client that closes", func(t *testing.T, ctx context.Context, f *fake) {
		f.plan("AcquireLease", grantsSilently)
		go f.store.Lock(ctx, "lock", lockTTL)
		time.Sleep(time.Second)
		f.client.Close()
		same(t, f.value("lock"), "")
	})
	onFake(t, "but not that of another holder", func(t *testing.T, ctx context.Context, f *fake) {
		holder := Must(f.store.Lock(ctx, "lock", lockTTL))
		ctx, cancel := context.WithCancel(ctx)
		time.AfterFunc(time.Second, cancel)
		is(t, errorOf(f.store.Lock(ctx, "lock", lockTTL)), context.Canceled)
		time.Sleep(time.Minute)
		same(t, holder.Held(), true)
	})
	onFake(t, "by a second Unlock if the first has failed", func(t *testing.T, ctx context.Context, f *fake) {
		lock := Must(f.store.Lock(ctx, "lock", lockTTL))
		f.plan("Delete", refuses("UNAUTHENTICATED"))
		is(t, lock.Unlock(), ErrRefused)
		same(t, []any{lock.Unlock(), f.value("lock")}, []any{nil, ""})
	})
	onFake(t, "or left to expire if the cluster is silent", func(t *testing.T, ctx context.Context, f *fake) {
		Must(f.store.Lock(ctx, "lock", lockTTL))
		f.plan("Delete", always(hangs)...)
		began := time.Now()
		f.client.Close()
		same(t, time.Since(began) <= 5*time.Second, true)
	})
}

func TestASnapshotIsGivenBack(t *testing.T) {
	kept := func(f *fake) (count int) {
		synctest.Wait()
		f.locked(func() { count = len(f.snapshots) })
		return count
	}
	for name, leave := range map[string]func(){"a break": func() {}, "a panic": func() { panic("own") }, "the end of its goroutine": runtime.Goexit} {
		onFake(t, "after "+name, func(t *testing.T, ctx context.Context, f *fake) {
			Must(f.store.Put(ctx, "k", "v"))
			go func() {
				defer func() { recover() }()
				for range f.store.Snapshot(ctx) {
					leave()
					break
				}
			}()
			same(t, kept(f), 0)
		})
	}
	for name, closes := range map[string]bool{"its context ends": false, "its client closes": true} {
		onFake(t, "when "+name+" while nobody reads", func(t *testing.T, ctx context.Context, f *fake) {
			Must(f.store.Put(ctx, "k", "v"))
			ctx, cancel := context.WithCancel(ctx)
			defer cancel()
			next, stop := iter.Pull2(f.store.Snapshot(ctx))
			defer stop()
			next()
			same(t, kept(f), 1)
			if closes {
				f.client.Close()
			} else {
				cancel()
			}
			same(t, kept(f), 0)
		})
	}
}
