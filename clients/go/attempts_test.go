package ringhold

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/status"

	"ringhold.io/ringhold/internal/api"
)

func TestAWriteIsAppliedOnce(t *testing.T) {
	incrementWhileTheNodeDies := func(ctx context.Context, f *fake) string {
		f.plan("Edit", func(ctx context.Context, apply func() error) error {
			apply()
			go f.servers["a:1"].Stop()
			return hangs(ctx, nil)
		})
		Must(f.store.Increment(ctx, "n", 1))
		return f.value("n")
	}
	onFake(t, "when its node dies before it answers", func(t *testing.T, ctx context.Context, f *fake) {
		same(t, incrementWhileTheNodeDies(ctx, f), 1)
	})
	onFake(t, "control: without identities it is applied twice", func(t *testing.T, ctx context.Context, f *fake) {
		f.ignoresIdentities = true
		same(t, incrementWhileTheNodeDies(ctx, f), 2)
	})
	onFake(t, "one without an identity is retried only if it has not begun", func(t *testing.T, ctx context.Context, f *fake) {
		f.plan("Update", isOverloaded, losesAnswer)
		is(t, f.store.Available().Increment(ctx, "n", 1), ErrIndeterminate)
		f.plan("Sql", losesAnswer, losesAnswer)
		is(t, errorOf(f.client.SQL(ctx, "DELETE FROM default")), ErrIndeterminate)
		is(t, errorOf(f.client.SQL(ctx, " select 1")), nil)
	})
}

func TestAnErrorSaysWhetherTheWriteWasApplied(t *testing.T) {
	for name, c := range map[string]struct {
		faults []fault
		want   []error
	}{
		"refused":                {[]fault{refuses("UNAUTHENTICATED")}, []error{ErrRefused, Reason("UNAUTHENTICATED")}},
		"refused after doubt":    {[]fault{losesAnswer, refuses("UNAUTHENTICATED")}, []error{ErrIndeterminate}},
		"judged after doubt":     {[]fault{hangs, refuses(ConditionFailed)}, []error{ErrRefused, ConditionFailed}},
		"forgotten":              {[]fault{refuses("SESSION_EXPIRED")}, []error{nil}},
		"forgotten after doubt":  {[]fault{losesAnswer, refuses("SESSION_EXPIRED")}, []error{ErrIndeterminate}},
		"overloaded":             {always(isOverloaded), []error{ErrUnavailable, Reason("OVERLOADED")}},
		"overloaded after doubt": {append([]fault{losesAnswer}, always(isOverloaded)...), []error{ErrIndeterminate}},
		"reset by a proxy":       {always(isReset), []error{ErrIndeterminate}},
		"disk full":              {[]fault{refuses("DISK_FULL")}, []error{ErrUnavailable}},
		"silent twice":           {[]fault{hangs, hangs}, []error{nil}},
		"silent":                 {always(hangs), []error{ErrIndeterminate, context.DeadlineExceeded}},
	} {
		onFake(t, name, func(t *testing.T, ctx context.Context, f *fake) {
			f.plan("Put", c.faults...)
			is(t, errorOf(f.store.Put(ctx, "k", "v")), c.want...)
		})
	}
	onFake(t, "canceled after and before sending", func(t *testing.T, ctx context.Context, f *fake) {
		ctx, cancel := context.WithCancel(ctx)
		time.AfterFunc(time.Second, cancel)
		f.plan("Put", hangs)
		is(t, errorOf(f.store.Put(ctx, "k", "v")), ErrIndeterminate, context.Canceled)
		is(t, errorOf(f.store.Put(ctx, "k", "v")), ErrUnavailable, context.Canceled)
	})
	onFake(t, "a last attempt that times out hides no cause", func(t *testing.T, ctx context.Context, f *fake) {
		f.plan("Get", append([]fault{isOverloaded}, always(hangs)...)...)
		_, _, err := f.store.Get(ctx, "k")
		is(t, err, ErrUnavailable, Reason("TIMEOUT"))
		same(t, strings.Count(err.Error(), "; before that: "), 1)
		same(t, diagnose(status.FromContextError(context.DeadlineExceeded).Err(), false, "a:1").isTimeout(), true)
	})
	onFake(t, "a write in doubt names no earlier failure", func(t *testing.T, ctx context.Context, f *fake) {
		f.plan("Put", append([]fault{isOverloaded}, always(hangs)...)...)
		err := errorOf(f.store.Put(ctx, "k", "v"))
		is(t, err, ErrIndeterminate)
		same(t, strings.Contains(err.Error(), "before that"), false)
	})
	onFake(t, "a wrong endpoint fails at once", func(t *testing.T, ctx context.Context, f *fake) {
		f.servers["a:1"].Stop()
		began := time.Now()
		is(t, errorOf(f.store.Put(ctx, "k", "v")), ErrUnavailable, Reason("UNREACHABLE"))
		same(t, time.Since(began), "0s")
	})
	onFake(t, "too large to send", func(t *testing.T, ctx context.Context, f *fake) {
		is(t, errorOf(f.store.Put(ctx, "k", string(make([]byte, 8<<20)))), ErrRefused, Reason("LIMIT_EXCEEDED"))
		same(t, f.dials.Load(), 0)
	})
	onFake(t, "closed", func(t *testing.T, ctx context.Context, f *fake) {
		f.client.Close()
		is(t, errorOf(f.store.Put(ctx, "k", "v")), ErrUnavailable, Reason("CLOSED"))
	})
}

func TestAnOpenRequestIsNeitherAcknowledgedNorCrowdedOut(t *testing.T) {
	var ids requestIDs
	_, end := ids.open()
	end()
	stuck, _ := ids.open()
	for range window - 1 {
		later, end := ids.open()
		same(t, later.AcknowledgedBelow, stuck.RequestId)
		end()
	}
	beyond, _ := ids.open()
	same(t, slices.Equal(beyond.ClientId, stuck.ClientId), false)
}

func TestASecondIdentity(t *testing.T) {
	for name, ahead := range map[string]time.Duration{"has the time of a shard that is ahead": 24 * time.Hour, "keeps its own later time": -time.Hour} {
		onFake(t, name, func(t *testing.T, ctx context.Context, f *fake) {
			expired := noWith("SESSION_EXPIRED", map[string]string{"shard_time_ms": fmt.Sprint(time.Now().Add(ahead).UnixMilli())})
			f.plan("Txn", func(context.Context, func() error) error { return expired })
			Must(exclaimIn(ctx, f, nothing))
			same(t, f.last.(*api.TxnRequest).Identity.IssuedAtMs, time.Now().Add(max(ahead, 0)).UnixMilli())
		})
	}
}
