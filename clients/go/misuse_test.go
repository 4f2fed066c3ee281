package ringhold

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

func TestMisuseIsNamedAtOnce(t *testing.T) {
	var noContext context.Context
	for words, misuse := range map[string]func(context.Context, *fake) error{
		"context is nil":      func(_ context.Context, f *fake) error { return errorOf(f.store.Put(noContext, "k", "v")) },
		"not made by Connect": func(ctx context.Context, _ *fake) error { return errorOf(Store[string]{}.Lock(ctx, "k", lockTTL)) },
		"option is nil":       func(ctx context.Context, f *fake) error { return errorOf(f.store.Put(ctx, "k", "v", nil)) },
		"update is nil":       func(ctx context.Context, f *fake) error { return errorOf(f.store.UpdateOr(ctx, "k", "", nil)) },
		"function of the":     func(ctx context.Context, f *fake) error { return f.client.Transact(ctx, nil) },
		"transaction is nil":  func(_ context.Context, f *fake) error { return f.store.In(nil).Delete("k") },
		"not acquired":        func(context.Context, *fake) error { return (*Lock)(nil).Unlock() },
		"no Encode": func(ctx context.Context, f *fake) error {
			return errorOf(WithCodec(f.store.keys, Codec[int]{}).Put(ctx, "k", 1))
		},
		"Timeout is -1s": func(context.Context, *fake) error {
			client, err := Config{Endpoints: []string{"a:1"}, Timeout: -time.Second}.Connect()
			client.Close()
			return err
		},
		"another goroutine": func(ctx context.Context, f *fake) error {
			watch := Must(f.store.Watch(ctx))
			go watch.Next()
			synctest.Wait()
			return errorOf(watch.Next())
		},
	} {
		onFake(t, words, func(t *testing.T, ctx context.Context, f *fake) {
			err := misuse(ctx, f)
			is(t, err, ErrRefused, Usage)
			says(t, err, words)
		})
	}
}

func TestGoroutines(t *testing.T) {
	onFake(t, "can share a transaction", func(t *testing.T, ctx context.Context, f *fake) {
		is(t, f.client.Transact(ctx, func(tx *Transaction) error {
			var all sync.WaitGroup
			for i := range 200 {
				all.Go(func() {
					f.store.In(tx).Get(fmt.Sprint(i))
					f.store.In(tx).Put(fmt.Sprint(i), "v")
				})
			}
			all.Wait()
			return nil
		}), nil)
		same(t, len(f.entries), 200)
	})
}
