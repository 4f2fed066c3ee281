package ringhold

import (
	"context"
	"testing"
	"time"
)

func TestTheAddressOfAMemberOfAnOlderClusterIsUsed(t *testing.T) {
	for name, c := range map[string]struct {
		endpoint  string
		connectTo map[string]string
		used      bool
	}{
		"if a node answers at its own":   {"a:1", nil, true},
		"not behind a tunnel":            {"tunnel:1", nil, false},
		"not behind a port-forward":      {"a:1", map[string]string{"a:1": "tunnel:1"}, false},
		"if it has its own port-forward": {"a:1", map[string]string{"a:1": "tunnel:1", "b:1": "b:1"}, true},
	} {
		onFake(t, name, func(t *testing.T, ctx context.Context, f *fake) {
			clear(f.clusters)
			f.connect(t, Config{Endpoints: []string{c.endpoint}, ConnectTo: c.connectTo})
			Must(f.store.Put(ctx, "k", "old"))
			f.servers["a:1"].Stop()
			f.store.Put(ctx, "k", "new")
			same(t, f.value("k") == "new", c.used)
		})
	}
}

func TestALoadBalancer(t *testing.T) {
	onFake(t, "gets a new connection when its node is of no use", func(t *testing.T, ctx context.Context, f *fake) {
		f.connect(t, Config{Endpoints: []string{"tunnel:1"}})
		f.silenceMembers()
		f.plan("Put", always(func(ctx context.Context, apply func() error) error {
			if f.dials.Load() == 1 {
				return isOverloaded(ctx, nil)
			}
			return apply()
		})...)
		is(t, errorOf(f.store.Put(ctx, "k", "v")), nil)
	})
}

func TestOneEndpoint(t *testing.T) {
	onFake(t, "is enough for failover, under any name", func(t *testing.T, ctx context.Context, f *fake) {
		f.connect(t, Config{Endpoints: []string{"tunnel:1"}})
		Must(f.store.Put(ctx, "k", "old"))
		f.servers["a:1"].Stop()
		is(t, errorOf(f.store.Put(ctx, "k", "new")), nil)
	})
	onFake(t, "is used again when the members are silent", func(t *testing.T, ctx context.Context, f *fake) {
		f.delays["b:1"] = time.Hour
		f.connect(t, Config{Endpoints: []string{"a:1"}, Timeout: usualPatience})
		for range 20 {
			f.plan("Put", losesAnswer)
			is(t, errorOf(f.store.Put(ctx, "k", "v")), nil)
		}
	})
	onFake(t, "with several addresses leads past a frozen node", func(t *testing.T, ctx context.Context, f *fake) {
		for range 20 { // each client begins at a random address
			f.connect(t, Config{Endpoints: []string{"service:1"}})
			is(t, errorOf(f.store.Put(ctx, "k", "v")), nil)
		}
	})
	for _, delay := range []time.Duration{300 * time.Millisecond, 3500 * time.Millisecond, 8 * time.Second} {
		onFake(t, "is reached by short calls if connecting takes "+delay.String(), func(t *testing.T, ctx context.Context, f *fake) {
			f.delays["a:1"] = delay
			f.connect(t, Config{Endpoints: []string{"a:1"}, Timeout: 200 * time.Millisecond})
			for range 100 {
				f.store.Put(ctx, "k", "v")
			}
			same(t, f.value("k"), "v")
		})
	}
}
