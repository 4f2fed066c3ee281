package ringhold

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc/status"

	"ringhold.io/ringhold/internal/api"
)

var errOwn = errors.New("of the function")

// exclaimIn reads k, lets between happen, and writes k.
func exclaimIn(ctx context.Context, f *fake, between func(run int) error) (runs int, err error) {
	err = f.client.Transact(ctx, func(tx *Transaction) error {
		runs++
		old, _, err := f.store.In(tx).Get("k")
		return errors.Join(err, f.store.In(tx).Put("k", exclaim(old)), between(runs))
	})
	return runs, err
}

func nothing(int) error { return nil }

func TestATransactionRunsAgain(t *testing.T) {
	onFake(t, "after a missing key has come, and after it has changed", func(t *testing.T, ctx context.Context, f *fake) {
		runs := Must(exclaimIn(ctx, f, func(run int) error {
			if run < 3 {
				Must(f.store.Increment(ctx, "k", 1))
			}
			return nil
		}))
		same(t, []any{runs, f.value("k")}, "[3 2!]")
	})
	onFake(t, "until the deadline", func(t *testing.T, ctx context.Context, f *fake) {
		_, err := exclaimIn(ctx, f, func(int) error { return errorOf(f.store.Put(ctx, "k", "theirs")) })
		is(t, err, ErrUnavailable, NotApplied)
		same(t, f.value("k"), "theirs")
	})
	onFake(t, "if it only reads", func(t *testing.T, ctx context.Context, f *fake) {
		var seen []string
		is(t, f.client.Transact(ctx, func(tx *Transaction) error {
			f.store.In(tx).Get("k")
			if seen == nil {
				Must(f.store.Put(ctx, "k", "new"))
			}
			again, _, err := f.store.In(tx).Get("k")
			seen = append(seen, again)
			return err
		}), nil)
		same(t, seen, []string{"", "new"})
		same(t, f.last.(*api.TxnRequest).Identity == nil, true)
	})
	for name, fail := range map[string]func() error{"an error": func() error { return errOwn }, "a panic": func() error { panic(errOwn) }} {
		onFake(t, "after "+name+" with stale reads", func(t *testing.T, ctx context.Context, f *fake) {
			Must(exclaimIn(ctx, f, func(run int) error {
				if run > 1 {
					return nil
				}
				Must(f.store.Put(ctx, "k", "new"))
				return fail()
			}))
			same(t, f.value("k"), "new!")
		})
	}
}

func TestATransactionRunsOnce(t *testing.T) {
	for name, c := range map[string]struct {
		faults    []fault
		own, want error
		value     string
	}{
		"if an answer is lost":              {[]fault{losesAnswer}, nil, nil, "!"},
		"if its outcome is unknown":         {always(losesAnswer), nil, ErrIndeterminate, "!"},
		"if it fails with reads that hold":  {nil, errOwn, errOwn, ""},
		"if a condition of its own fails":   {nil, refusal(ConditionFailed, "own"), ConditionFailed, ""},
		"if a write of its own is in doubt": {[]fault{refuses(ConditionFailed)}, ErrIndeterminate, ErrIndeterminate, ""},
		"if its reads cannot be checked":    {always(hangs), errOwn, ErrUnavailable, ""},
	} {
		onFake(t, name, func(t *testing.T, ctx context.Context, f *fake) {
			f.plan("Txn", c.faults...)
			runs, err := exclaimIn(ctx, f, func(int) error { return c.own })
			is(t, err, c.want)
			same(t, []any{runs, f.value("k")}, []any{1, c.value})
		})
	}
	onFake(t, "if it panics with reads that cannot be checked", func(t *testing.T, ctx context.Context, f *fake) {
		f.plan("Txn", always(hangs)...)
		_, err := exclaimIn(ctx, f, func(run int) error { panic(run) })
		is(t, err, ErrUnavailable)
		same(t, strings.HasSuffix(err.Error(), "panicked: 1"), true)
	})
	onFake(t, "if it panics with reads that hold", func(t *testing.T, ctx context.Context, f *fake) {
		defer func() { same(t, []any{recover(), f.value("k")}, []any{1, ""}) }()
		exclaimIn(ctx, f, func(run int) error { panic(run) })
	})
}

func TestATransaction(t *testing.T) {
	onFake(t, "sees its own writes through any store, and sends the last", func(t *testing.T, ctx context.Context, f *fake) {
		Must(f.store.Put(ctx, "gone", "v"))
		is(t, f.client.Transact(ctx, func(tx *Transaction) error {
			own, whole := f.store.In(tx), f.client.Keyspace("default").Bytes().In(tx)
			own.Put("k", "first")
			buffer := []byte("last")
			whole.Put("p/k", buffer)
			read, _, _ := whole.Get("p/k")
			buffer[0], read[1] = 'x', 'x'
			own.Delete("gone")
			_, found, err := whole.Get("p/gone")
			same(t, []any{found, f.value("gone")}, "[false v]")
			return err
		}), nil)
		same(t, []any{f.value("k"), f.value("gone"), len(f.last.(*api.TxnRequest).Checks)}, []any{"last", "", 0})
	})
	onFake(t, "knows the default keyspace by both of its names", func(t *testing.T, ctx context.Context, f *fake) {
		is(t, f.client.Transact(ctx, func(tx *Transaction) error {
			f.client.Keyspace("").Bytes().In(tx).Put("k", []byte("own"))
			read, _, err := f.client.Keyspace("default").Bytes().In(tx).Get("k")
			same(t, string(read), "own")
			return err
		}), nil)
	})
	onFake(t, "obeys a fence and a time to live", func(t *testing.T, ctx context.Context, f *fake) {
		fence := Fence{Key: "p/lock", Token: Must(f.store.Put(ctx, "lock", "holder"))}
		put := func(tx *Transaction) error { return f.store.In(tx).Put("k", "v", fence, TTL(time.Second)) }
		is(t, f.client.Transact(ctx, put), nil)
		same(t, f.last.(*api.TxnRequest).Writes[0].TtlMs, 1000)
		Must(f.store.Delete(ctx, "lock"))
		is(t, f.client.Transact(ctx, put), ErrRefused, Fenced)
	})
	onFake(t, "writes nothing after a wrong write whose error is ignored", func(t *testing.T, ctx context.Context, f *fake) {
		foreign := f.store
		f.connect(t, Config{Endpoints: []string{"a:1"}})
		for _, wrong := range []func(*Transaction){
			func(tx *Transaction) { foreign.In(tx).Delete("other") },
			func(tx *Transaction) { f.store.In(tx).Put("other", "v", KeepTTL()) },
			func(tx *Transaction) { f.store.In(tx).Put("other", "v", Fence{Attach: true}) },
		} {
			is(t, f.client.Transact(ctx, func(tx *Transaction) error {
				f.store.In(tx).Put("k", "before")
				wrong(tx)
				f.store.In(tx).Put("k", "after")
				return nil
			}), ErrRefused, Usage)
		}
		same(t, f.last, nil)
	})
	onFake(t, "sends nothing if it is empty, and cannot be used afterwards", func(t *testing.T, ctx context.Context, f *fake) {
		var kept View[string]
		is(t, f.client.Transact(ctx, func(tx *Transaction) error { kept = f.store.In(tx); return nil }), nil)
		is(t, kept.Put("k", "v"), Usage)
		same(t, f.last, nil)
	})
	onFake(t, "is named in its changes", func(t *testing.T, ctx context.Context, f *fake) {
		watch := Must(f.store.Watch(ctx))
		Must(exclaimIn(ctx, f, nothing))
		same(t, Must(watch.Next()).Transaction, "t")
	})
	onFake(t, "stays with its node while a key is locked", func(t *testing.T, ctx context.Context, f *fake) {
		var nodes []*node
		isLocked := func(context.Context, func() error) error {
			nodes = append(nodes, f.client.nodes.current.Load())
			return Must(status.Convert(no("LOCKED")).WithDetails(&errdetails.RetryInfo{})).Err()
		}
		f.plan("Txn", isLocked, isLocked)
		same(t, Must(exclaimIn(ctx, f, nothing)), 1)
		same(t, []string{nodes[0].address, nodes[1].address}, "[a:1 a:1]")
	})
}

func TestAScanInATransaction(t *testing.T) {
	onFake(t, "can start at bytes that are too long for a key", func(t *testing.T, ctx context.Context, f *fake) {
		longest := "{t}" + strings.Repeat("k", 4091)
		Must(f.store.Put(ctx, longest, "1"))
		Must(f.store.Put(ctx, "{t}z", "2"))
		f.plan("Get", refuses("LIMIT_EXCEEDED"))
		var values []string
		is(t, f.client.Transact(ctx, func(tx *Transaction) error {
			entries, err := f.store.In(tx).Scan(Range{From: longest + "\x00", To: "{t~"}, 5)
			for _, entry := range entries {
				values = append(values, entry.Value)
			}
			return err
		}), nil)
		same(t, values, "[2]")
	})
}

func TestAQueue(t *testing.T) {
	loses := func(context.Context, func() error) error {
		return noWith(ConditionFailed, map[string]string{"operation": "0", "ticket": "1"})
	}
	for name, failure := range map[string]fault{"refuses": refuses("LIMIT_EXCEEDED"), "is overloaded": isOverloaded, "hangs": hangs} {
		onFake(t, "is done without if it "+name, func(t *testing.T, ctx context.Context, f *fake) {
			f.plan("Txn", slices.Repeat([]fault{loses}, 5)...)
			f.plan("Turn", always(failure)...)
			runs, err := exclaimIn(ctx, f, nothing)
			same(t, []any{runs, err, f.value("k")}, "[6 <nil> !]")
		})
	}
	onFake(t, "ends with the context", func(t *testing.T, ctx context.Context, f *fake) {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		f.plan("Txn", loses)
		f.plan("Turn", func(call context.Context, apply func() error) error { cancel(); return hangs(call, apply) })
		is(t, errorOf(exclaimIn(ctx, f, nothing)), ErrUnavailable, context.Canceled)
		same(t, f.value("k"), "")
	})
}

func TestASnapshot(t *testing.T) {
	// The fake breaks the stream after each entry.
	readWhile := func(ctx context.Context, f *fake, meanwhile func()) (values string, err error) {
		Must(f.store.Put(ctx, "a", "1"))
		Must(f.store.Put(ctx, "b", "2"))
		for entry, err := range f.store.Snapshot(ctx) {
			if err != nil {
				return values, err
			}
			values += entry.Value
			meanwhile()
		}
		return values, nil
	}
	onFake(t, "is continued after a broken stream", func(t *testing.T, ctx context.Context, f *fake) {
		same(t, Must(readWhile(ctx, f, func() { Must(f.store.Put(ctx, "b", "new")) })), "12")
	})
	onFake(t, "that has ended is not replaced", func(t *testing.T, ctx context.Context, f *fake) {
		values, err := readWhile(ctx, f, func() { f.locked(func() { clear(f.snapshots) }) })
		same(t, values, "1")
		is(t, err, ErrRefused, SnapshotEnded)
	})
	onFake(t, "gives no entry of an old node", func(t *testing.T, ctx context.Context, f *fake) {
		f.ignoresSnapshots = true
		values, err := readWhile(ctx, f, func() {})
		same(t, values, "")
		is(t, err, ErrRefused, Reason("SNAPSHOT_UNSUPPORTED"))
	})
	onFake(t, "is not continued on an old node", func(t *testing.T, ctx context.Context, f *fake) {
		values, err := readWhile(ctx, f, func() { f.locked(func() { f.ignoresSnapshots = true }) })
		same(t, values, "1")
		is(t, err, ErrRefused, Reason("SNAPSHOT_UNSUPPORTED"))
	})
}
