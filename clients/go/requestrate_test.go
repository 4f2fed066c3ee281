package ringhold

import (
	"context"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

func putEvery(ctx context.Context, f *fake, pause time.Duration, count int) {
	for range count {
		time.Sleep(pause)
		Must(f.store.Put(ctx, "k", "v"))
	}
}

func TestALoneCaller(t *testing.T) {
	onFake(t, "shares one stream among steady requests, and never waits", func(t *testing.T, ctx context.Context, f *fake) {
		f.lead("a:1")
		putEvery(ctx, f, time.Millisecond, 2*scoreMax)
		f.sharedRequests.Store(0)
		began := time.Now()
		putEvery(ctx, f, 0, 100)
		same(t, []any{f.sharedRequests.Load(), f.streams.Load(), time.Since(began)}, []any{100, 1, "0s"})
	})
	onFake(t, "retries a streamed write with its identity", func(t *testing.T, ctx context.Context, f *fake) {
		f.lead("a:1")
		putEvery(ctx, f, time.Millisecond, 2*scoreMax)
		f.plan("Edit", losesAnswer)
		Must(f.store.Increment(ctx, "n", 1))
		same(t, f.value("n"), 1)
	})
	onFake(t, "can cancel a streamed write", func(t *testing.T, ctx context.Context, f *fake) {
		f.lead("a:1")
		putEvery(ctx, f, time.Millisecond, 2*scoreMax)
		f.plan("Pipeline", hangs)
		canceled, cancel := context.WithCancel(ctx)
		time.AfterFunc(time.Millisecond, cancel)
		is(t, errorOf(f.store.Put(canceled, "k", "v")), ErrIndeterminate, context.Canceled)
		is(t, errorOf(f.store.Put(ctx, "k", "v")), nil)
	})
	onFake(t, "makes unary calls if a proxy forbids the stream", func(t *testing.T, ctx context.Context, f *fake) {
		f.lead("a:1")
		f.plan("Pipeline", always(func(context.Context, func() error) error { return status.Error(codes.PermissionDenied, "a proxy") })...)
		putEvery(ctx, f, time.Millisecond, 2*scoreMax)
		same(t, f.streams.Load(), 1)
	})
	onFake(t, "keeps all of a short deadline", func(t *testing.T, ctx context.Context, f *fake) {
		f.lead("a:1")
		short, cancel := context.WithTimeout(ctx, loneTimeoutMin/2)
		defer cancel()
		putEvery(short, f, time.Millisecond, 2*scoreMax)
		same(t, f.streams.Load(), 0)
	})
	onFake(t, "opens no stream for rare requests", func(t *testing.T, ctx context.Context, f *fake) {
		f.lead("a:1")
		putEvery(ctx, f, time.Second, 2*scoreMax)
		same(t, f.streams.Load(), 0)
	})
}

func TestRequestsStaySteadyAfterAShortPauseOnly(t *testing.T) {
	for _, test := range []struct {
		pause, timeout time.Duration
		steady         bool
	}{
		{time.Second, usualPatience, true},
		{5 * time.Second, usualPatience, false},
		{5 * time.Second, time.Hour, false},
		{time.Second, 100 * time.Millisecond, false},
		{time.Second, -time.Second, false},
	} {
		var rate requestRate
		now := time.Unix(1, 0)
		for i := range 2 * scoreMax {
			same(t, rate.note(now, now.Add(usualPatience)), i >= steadyScore)
		}
		now = now.Add(test.pause)
		same(t, rate.note(now, now.Add(test.timeout)), test.steady)
	}
}
