package ringhold

import (
	"context"
	"encoding/json"
	"errors"
	"reflect"
	"testing"
	"time"

	"ringhold.io/ringhold/internal/api"
)

func exclaim(old string) string { return old + "!" }

func TestUpdate(t *testing.T) {
	onFake(t, "needs the key or an initial value", func(t *testing.T, ctx context.Context, f *fake) {
		is(t, errorOf(f.store.Update(ctx, "k", exclaim)), ErrRefused, KeyMissing)
		same(t, Must(f.store.UpdateOr(ctx, "k", "new", exclaim)), "new!")
	})
	onFake(t, "names the conflicts that use up its time", func(t *testing.T, ctx context.Context, f *fake) {
		_, err := f.store.UpdateOr(ctx, "k", "", func(old string) string {
			Must(f.store.Put(ctx, "k", "other"))
			return exclaim(old)
		})
		is(t, err, ErrUnavailable, NotApplied, context.DeadlineExceeded)
		same(t, f.value("k"), "other")
	})
	onFake(t, "loses no write that comes between", func(t *testing.T, ctx context.Context, f *fake) {
		Must(f.store.UpdateOr(ctx, "k", "", func(old string) string {
			if len(old) < 2 {
				Must(f.store.Put(ctx, "k", old+"x"))
			}
			return exclaim(old)
		}))
		same(t, f.value("k"), "xx!")
	})
	onFake(t, "stops after an indeterminate put", func(t *testing.T, ctx context.Context, f *fake) {
		f.plan("Edit", losesAnswer, refuses("SESSION_EXPIRED"))
		is(t, errorOf(f.store.UpdateOr(ctx, "k", "", exclaim)), ErrIndeterminate)
		same(t, f.value("k"), "!")
	})
}

func TestAStore(t *testing.T) {
	onFake(t, "resumes scans in both directions", func(t *testing.T, ctx context.Context, f *fake) {
		for _, key := range []string{"a", "b", "c"} {
			Must(f.store.Put(ctx, key, "v"))
		}
		for keys, want := range map[Range]string{{}: "abc", {Reverse: true}: "cba", {From: "b", To: "c"}: "b"} {
			got := ""
			for entry, err := range f.store.ScanRange(ctx, keys) {
				got += Must(entry, err).Key
			}
			same(t, got, want)
		}
	})
	onFake(t, "does not call half a delete refused", func(t *testing.T, ctx context.Context, f *fake) {
		f.plan("DeleteMany", passes, refuses(Fenced))
		deleted, err := f.store.DeleteMany(ctx, make([]string, 1001))
		same(t, deleted, 1000)
		is(t, err, ErrIndeterminate, PartiallyApplied)
		same(t, errors.Is(err, ErrRefused), false)
	})
	onFake(t, "refuses options that it cannot obey", func(t *testing.T, ctx context.Context, f *fake) {
		for _, options := range [][]Option{{TTL(0)}, {TTL(time.Hour), KeepTTL()}, {IfAbsent(), IfVersion(1)}} {
			is(t, errorOf(f.store.Put(ctx, "k", "v", options...)), ErrRefused, Usage)
		}
		is(t, errorOf(f.store.DeletePrefix(ctx, "k", IfVersion(1))), Usage)
		is(t, errorOf(f.store.Batch().Put("k", "v", KeepTTL()).Delete("k").Commit(ctx)), Usage)
		same(t, Must(milliseconds(time.Nanosecond)), 1)
	})
	onFake(t, "passes on the error of its codec", func(t *testing.T, ctx context.Context, f *fake) {
		lists := JSON[[]int](f.store.keys)
		Must(lists.UpdateOr(ctx, "k", []int{1}, func(old []int) []int { return append(old, 2) }))
		same(t, Must(f.store.Update(ctx, "k", exclaim)), "[1,2]!")
		_, _, err := lists.Get(ctx, "k")
		is(t, err, ErrRefused, CodecFailed)
		same(t, errors.As(err, new(*json.SyntaxError)), true)
	})
}

func TestAPrefixEndsAfterItsLastKey(t *testing.T) {
	for prefix, want := range map[string]string{"": "", "a/": "a0", "a\xff": "b", "\xff": "", "a\xfe": "a\xff"} {
		_, end := Keyspace{prefix: prefix}.bounds()
		same(t, string(end), want)
	}
}

func TestSQL(t *testing.T) {
	onFake(t, "keeps the types of values", func(t *testing.T, ctx context.Context, f *fake) {
		got := Must(f.client.SQL(ctx, "SELECT", nil, true, uint8(7), 0.1, "a", "\xff", json.RawMessage("[]"))).Rows
		want := [][]any{{nil, true, int64(7), json.Number("0.1"), "a", []byte{0xff}, json.RawMessage("[]")}}
		if !reflect.DeepEqual(got, want) {
			t.Errorf("got %#v", got)
		}
		is(t, errorOf(f.client.SQL(ctx, "SELECT", struct{}{})), Usage)
	})
	onFake(t, "does not call half a statement refused", func(t *testing.T, ctx context.Context, f *fake) {
		f.plan("Sql", passes, refuses("PERMISSION_DENIED"))
		is(t, errorOf(f.client.SQL(ctx, "DELETE")), ErrIndeterminate, PartiallyApplied)
	})
}

func TestTheNodeIsTold(t *testing.T) {
	onFake(t, "whether a fence attaches", func(t *testing.T, ctx context.Context, f *fake) {
		token := Must(f.store.Put(ctx, "lock", "holder"))
		for _, attach := range []bool{false, true} {
			Must(f.store.Put(ctx, "k", "v", Fence{Key: "p/lock", Token: token, Attach: attach}))
			same(t, f.last.(*api.PutRequest).Condition.Fence.Attach, attach)
		}
	})
	onFake(t, "to replace siblings", func(t *testing.T, ctx context.Context, f *fake) {
		is(t, f.store.Available().Replace(ctx, "k", "v"), nil)
		same(t, f.last, &api.UpdateRequest{Keyspace: "default", Key: []byte("p/k"), Change: &api.UpdateRequest_Put{Put: []byte("v")}, Replace: true})
	})
	onFake(t, "the quorums", func(t *testing.T, ctx context.Context, f *fake) {
		store := f.store.Available().WithQuorums(1, 3)
		Must(store.Get(ctx, "k"))
		same(t, f.last.(*api.GetSiblingsRequest).R, 1)
		is(t, store.Put(ctx, "k", "v", ""), nil)
		same(t, f.last.(*api.UpdateRequest).W, 3)
	})
}
