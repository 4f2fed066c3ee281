package ringhold

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
)

func takes(duration time.Duration) fault {
	return func(ctx context.Context, apply func() error) error {
		sleep(ctx, duration)
		return apply()
	}
}

func isUnimplemented(context.Context, func() error) error {
	return status.Error(codes.Unimplemented, "too old")
}

// behindBlockedWrites runs a test while one lone put and one shared put hang, so that the next writes gather.
func behindBlockedWrites(t *testing.T, name string, test func(*testing.T, context.Context, *fake)) {
	onFake(t, name, func(t *testing.T, ctx context.Context, f *fake) {
		f.plan("Put", hangs, hangs)
		for range 2 {
			go f.store.Put(ctx, "blocked", "v")
			synctest.Wait()
		}
		same(t, f.batches.Swap(0), 1)
		test(t, ctx, f)
	})
}

func TestSixteenCallersFillTheCallsToTwoBusyLeaders(t *testing.T) {
	onFake(t, "puts", func(t *testing.T, ctx context.Context, f *fake) {
		f.lead("a:1", "b:1")
		forwardedPuts(t, ctx, f)
		f.batches.Store(0)
		f.sharedRequests.Store(0)
		f.plan("Pipeline", unevenDelays()...)
		f.plan("Put", always(takes(time.Microsecond))...)
		together(t, 16, func(key string) error {
			for i := range 60 {
				Must(f.store.Put(ctx, fmt.Sprint(key, "/", i), "v"))
			}
			return nil
		})
		if requests, calls := f.sharedRequests.Load(), f.batches.Load(); requests < 800 || requests < 3*calls {
			t.Errorf("%d of 960 requests have shared %d calls", requests, calls)
		}
		same(t, f.forwarded.Load(), 0)
	})
}

func TestBehindABlockedWrite(t *testing.T) {
	behindBlockedWrites(t, "writes wait only for the time limit, and get their own answers", func(t *testing.T, ctx context.Context, f *fake) {
		began := time.Now()
		together(t, sharedRequestsMax+1, func(key string) error {
			version, err := f.store.Put(ctx, key, key)
			f.locked(func() { same(t, version, f.entries["p/"+key].Version) })
			return err
		})
		same(t, []any{time.Since(began), f.batches.Load()}, []any{gatherMin, 2})
	})
	behindBlockedWrites(t, "each attempt of a traced write has its header", func(t *testing.T, ctx context.Context, f *fake) {
		var seen []string
		recorded := func(next fault) fault {
			return func(ctx context.Context, apply func() error) error {
				f.locked(func() { seen = append(seen, metadata.ValueFromIncomingContext(ctx, "traceparent")...) })
				return next(ctx, apply)
			}
		}
		f.plan("Put", recorded(losesAnswer), recorded(passes))
		Must(f.store.Put(metadata.AppendToOutgoingContext(ctx, "traceparent", "ours"), "traced", "v"))
		f.locked(func() { same(t, seen, "[ours ours]") })
	})
	behindBlockedWrites(t, "reads, renewals and unusual writes do not wait", func(t *testing.T, ctx context.Context, f *fake) {
		began := time.Now()
		f.store.Get(ctx, "k")
		Must(Must(f.store.Lock(ctx, "lock", lockTTL)).renew(ctx))
		Must(f.store.Put(ctx, "large", string(make([]byte, sharedRequestBytesMax))))
		Must(f.store.Put(metadata.AppendToOutgoingContext(ctx, "trace", "1"), "traced", "v"))
		ctx, cancel := context.WithTimeout(ctx, gatherMin)
		defer cancel()
		Must(f.store.Put(ctx, "urgent", "v"))
		same(t, time.Since(began), "0s")
	})
}

func TestASharedWrite(t *testing.T) {
	for after, kind := range map[time.Duration]Kind{gatherMin / 2: ErrUnavailable, 2 * gatherMin: ErrIndeterminate} {
		behindBlockedWrites(t, "that is canceled can be "+string(kind), func(t *testing.T, ctx context.Context, f *fake) {
			f.plan("Pipeline", takes(time.Second))
			other := make(chan error)
			go func() { other <- errorOf(f.store.Put(ctx, "other", "v")) }()
			canceled, cancel := context.WithCancel(ctx)
			time.AfterFunc(after, cancel)
			began := time.Now()
			is(t, errorOf(f.store.Put(canceled, "k", "v")), kind, context.Canceled)
			same(t, time.Since(began), after)
			is(t, <-other, nil)
			synctest.Wait()
			same(t, f.value("k") == "v", kind == ErrIndeterminate)
			same(t, f.batches.Load(), 1)
		})
	}
	behindBlockedWrites(t, "tells the node its own deadline", func(t *testing.T, ctx context.Context, f *fake) {
		left := make(chan time.Duration, 2)
		f.plan("Edit", always(func(ctx context.Context, apply func() error) error {
			deadline, _ := ctx.Deadline()
			left <- time.Until(deadline).Round(time.Second)
			return apply()
		})...)
		go f.store.Increment(ctx, "patient", 1)
		short, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		Must(f.store.Increment(short, "urgent", 1))
		same(t, <-left+<-left, usualPatience+time.Second)
	})
	for name, sum := range map[string]int{"is applied once": 8, "control: without identities it is applied twice": 9} {
		behindBlockedWrites(t, name, func(t *testing.T, ctx context.Context, f *fake) {
			f.locked(func() { f.ignoresIdentities = sum > 8 })
			f.plan("Edit", losesAnswer)
			together(t, 8, func(string) error { return errorOf(f.store.Increment(ctx, "n", 1)) })
			same(t, f.value("n"), sum)
		})
	}
	for name, c := range map[string]struct {
		call fault
		want error
	}{
		"is refused by itself":               {passes, ErrRefused},
		"is refused after its call was":      {isOverloaded, ErrRefused},
		"goes alone to an older node":        {isUnimplemented, ErrRefused},
		"is in doubt after a silent call":    {hangs, ErrIndeterminate},
		"is in doubt after a missing answer": {func(context.Context, func() error) error { return nil }, ErrIndeterminate},
	} {
		behindBlockedWrites(t, name, func(t *testing.T, ctx context.Context, f *fake) {
			f.plan("Pipeline", c.call)
			f.plan("Edit", refuses("PERMISSION_DENIED"))
			is(t, errorOf(f.store.Increment(ctx, "n", 1)), c.want, Reason("PERMISSION_DENIED"))
		})
	}
	behindBlockedWrites(t, "goes alone if the node does not share its kind", func(t *testing.T, ctx context.Context, f *fake) {
		is(t, errorOf(f.store.Delete(ctx, "k")), nil)
	})
}

func TestBatchesShareAStream(t *testing.T) {
	behindBlockedWrites(t, "until it is full", func(t *testing.T, ctx context.Context, f *fake) {
		together(t, 100, func(key string) error {
			for range 15 {
				version := Must(f.store.Put(ctx, key, "v"))
				f.locked(func() { same(t, version, f.entries["p/"+key].Version) })
			}
			return nil
		})
		same(t, f.streams.Load(), 2)
	})
	behindBlockedWrites(t, "while its deadline serves them", func(t *testing.T, ctx context.Context, f *fake) {
		for streams := 1; streams <= 2; streams++ {
			time.Sleep(usualPatience / deadlineShare * 2 / 3)
			Must(f.store.Put(ctx, "k", "v"))
			same(t, f.streams.Load(), streams)
		}
	})
}

func TestAStreamThatIsRefusedAfterItsFirstAnswer(t *testing.T) {
	for want, end := range map[Kind]error{ErrRefused: no("UNAUTHENTICATED"), ErrIndeterminate: status.Error(codes.PermissionDenied, "a proxy")} {
		behindBlockedWrites(t, "can leave a write "+string(want), func(t *testing.T, ctx context.Context, f *fake) {
			Must(f.store.Put(ctx, "k", "v"))
			f.plan("Pipeline", func(context.Context, func() error) error { return end })
			f.plan("Edit", refuses("PERMISSION_DENIED"))
			is(t, errorOf(f.store.Increment(ctx, "n", 1)), want, Reason("PERMISSION_DENIED"))
		})
	}
}

func TestUrgentRequestsShareCallsAgainAfterANodeWasSlow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := &pipeline{delay: gatherMax, running: true}
		urgent := &sharedRequest{deadline: time.Now().Add(gatherMax)}
		same(t, p.offer(urgent), false)
		for range 20 {
			p.offer(urgent)
		}
		same(t, p.offer(urgent), true)
	})
}

func TestReadsFillTheirBatchesWhenTheLeadersAreBusy(t *testing.T) {
	batches := map[bool]int32{}
	for _, busy := range []bool{false, true} {
		onFake(t, fmt.Sprint("busy: ", busy), func(t *testing.T, ctx context.Context, f *fake) {
			f.lead("a:1", "b:1")
			forwardedPuts(t, ctx, f)
			f.busy.Store(busy)
			f.plan("Pipeline", unevenDelays()...)
			f.plan("Get", always(takes(time.Microsecond))...)
			together(t, 16, func(key string) error {
				for i := range 60 {
					f.store.Get(ctx, fmt.Sprint(key, "/", i))
				}
				return nil
			})
			batches[busy] = f.batches.Load()
		})
	}
	if batches[true] >= batches[false] {
		t.Errorf("busy leaders got %d batches, and idle ones %d", batches[true], batches[false])
	}
}

func unevenDelays() (delays []fault) {
	for i := range 1000 {
		delays = append(delays, takes(time.Duration(2000+i*7919%20000)*time.Microsecond))
	}
	return delays
}
