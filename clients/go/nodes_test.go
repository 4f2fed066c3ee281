package ringhold

import (
	"context"
	"testing"
)

func TestTheAddressOfAMemberIsUsed(t *testing.T) {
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
		f.plan("Put", always(func(ctx context.Context, apply func() error) error {
			if f.dials.Load() == 1 {
				return isOverloaded(ctx, nil)
			}
			return apply()
		})...)
		is(t, errorOf(f.store.Put(ctx, "k", "v")), nil)
	})
}
