package ringhold

import (
	"context"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc"
	"google.golang.org/grpc/status"

	"ringhold.io/ringhold/internal/api"
)

func TestKeysHaveTheSameShardsAsOnTheNodes(t *testing.T) {
	equal := newShardMap("", &api.ClusterMapResponse{Shards: []*api.ClusterMapResponse_Shard{{}, {}, {}}})
	split := newShardMap("", &api.ClusterMapResponse{Shards: []*api.ClusterMapResponse_Shard{{}, {}, {}}, ArcStarts: []uint64{0, 1 << 63, 1 << 62}})
	for hash, want := range map[uint64]string{0: "0 0", 1<<62 - 1: "0 0", 1 << 62: "0 2", 0x5555555555555555: "0 2", 0x5555555555555556: "1 2", 1<<64 - 1: "2 1"} {
		same(t, fmt.Sprint(equal.shardAt(hash), split.shardAt(hash)), want)
	}
	vectors := Must(os.ReadFile("../../lib/kv-ring/src/test/resources/key-hashes.csv"))
	for _, line := range strings.Split(strings.TrimSpace(string(vectors)), "\n")[1:] {
		key, hash, _ := strings.Cut(strings.TrimSpace(line), ",")
		same(t, fmt.Sprintf("%016x", keyHash([]byte(key))), hash)
	}
}

func TestARangeSharesATagOnlyUpToTheEndOfThatTag(t *testing.T) {
	for end, want := range map[string]bool{"a{t}z": true, "a{t~": true, "a{t~\x00": false, "b": false, "": false} {
		same(t, shareTag([]byte("a{t}k"), []byte(end)), want)
	}
}

func TestAnOlderMapTakesNothingBack(t *testing.T) {
	before := &shardMap{epoch: 1, shards: []shard{{leader: "a", term: 2}}}
	after := &shardMap{epoch: 2, shards: []shard{{leader: "guess"}, {leader: "b", term: 1}}}
	want := []shard{before.shards[0], after.shards[1]}
	same(t, before.merged(after).shards, want)
	same(t, after.merged(before).shards, want)
	same(t, after.merged(&shardMap{clusterID: "new", shards: before.shards}).shards, before.shards)
}

// forwardedPuts makes 20 puts in 400 ms, none of which may wait, and returns how many were forwarded.
func forwardedPuts(t *testing.T, ctx context.Context, f *fake) int32 {
	t.Helper()
	for i := range 20 {
		began := time.Now()
		Must(f.store.Put(ctx, fmt.Sprint(i), "v"))
		same(t, time.Since(began), "0s")
		time.Sleep(20 * time.Millisecond)
	}
	return f.forwarded.Swap(0)
}

func TestRequestsGoToTheLeaderOfTheirKey(t *testing.T) {
	for name, id := range map[string]string{"through a split and an election": "ours", "also in an older cluster": ""} {
		onFake(t, name, func(t *testing.T, ctx context.Context, f *fake) {
			f.clusters["a:1"], f.clusters["b:1"] = id, id
			for _, leaders := range [][]string{{"b:1"}, {"b:1", "a:1"}, {"a:1", "b:1"}} {
				f.lead(leaders...)
				forwardedPuts(t, ctx, f)
				same(t, forwardedPuts(t, ctx, f), 0)
			}
		})
	}
	onFake(t, "also if they only read", func(t *testing.T, ctx context.Context, f *fake) {
		for _, leader := range []string{"b:1", "a:1"} {
			f.lead(leader)
			for range 10 {
				time.Sleep(time.Second)
				f.forwarded.Store(0)
				f.store.Get(ctx, "k")
			}
			same(t, f.forwarded.Load(), 0)
		}
	})
	onFake(t, "but not while it is frozen", func(t *testing.T, ctx context.Context, f *fake) {
		f.lead("b:1")
		forwardedPuts(t, ctx, f)
		f.plan("Put", hangs)
		f.plan("ClusterMap", always(hangs)...)
		Must(f.store.Put(ctx, "k", "v"))
		same(t, forwardedPuts(t, ctx, f), 21)
	})
}

func TestAScanOfOneTag(t *testing.T) {
	scan := func(ctx context.Context, f *fake, prefix string) (keys []string) {
		for key, err := range f.client.Keyspace("default").Prefix(prefix).Strings().Keys(ctx) {
			keys = append(keys, Must(key, err))
		}
		return keys
	}
	onFake(t, "goes to its leader, unlike other scans", func(t *testing.T, ctx context.Context, f *fake) {
		f.lead("b:1")
		forwardedPuts(t, ctx, f)
		for prefix, want := range map[string]int{"{tag}/": 1, "{}": 0, "{tag": 0, "none": 0} {
			before := f.requestsAt("b:1")
			scan(ctx, f, prefix)
			same(t, f.requestsAt("b:1")-before, want)
		}
	})
	onFake(t, "has time for another node if the leader is frozen", func(t *testing.T, ctx context.Context, f *fake) {
		f.lead("b:1")
		forwardedPuts(t, ctx, f)
		Must(f.store.Put(ctx, "{tag}k", "v"))
		f.plan("Scan", hangs)
		ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
		defer cancel()
		same(t, scan(ctx, f, "p/{tag}"), []string{"k"})
	})
	onFake(t, "gets a first page that is slow on every node", func(t *testing.T, ctx context.Context, f *fake) {
		f.lead("b:1")
		forwardedPuts(t, ctx, f)
		Must(f.store.Put(ctx, "{tag}k", "v"))
		f.plan("Scan", always(func(ctx context.Context, sendPage func() error) error {
			sleep(ctx, 5*time.Second)
			return sendPage()
		})...)
		same(t, scan(ctx, f, "p/{tag}"), []string{"k"})
	})
	onFake(t, "leaves a leader that fails a later page", func(t *testing.T, ctx context.Context, f *fake) {
		f.lead("b:1")
		forwardedPuts(t, ctx, f)
		Must(f.store.Put(ctx, "{tag}k", "v"))
		f.plan("Scan", func(_ context.Context, sendPage func() error) error {
			sendPage()
			return Must(status.Convert(no("NO_LEADER")).WithDetails(&errdetails.RetryInfo{})).Err()
		})
		before := f.requestsAt("b:1")
		same(t, scan(ctx, f, "p/{tag}"), []string{"k"})
		same(t, f.requestsAt("b:1")-before, 1)
	})
}

func TestNoRequestWaitsForALearnedAddress(t *testing.T) {
	for name, arrange := range map[string]func(*fake){
		"that is silent":                 (*fake).silenceMembers,
		"that is closed":                 func(f *fake) { f.servers["b:1"].Stop() },
		"that leads to another cluster":  func(f *fake) { f.clusters["b:1"] = "other" },
		"that leads to an older cluster": func(f *fake) { f.clusters["b:1"] = "" },
		"that leads to another node":     func(f *fake) { f.listeners["b:1"] = f.listeners["a:1"] },
	} {
		onFake(t, name, func(t *testing.T, ctx context.Context, f *fake) {
			f.lead("b:1")
			arrange(f)
			f.connect(t, Config{Endpoints: []string{"tunnel:1"}})
			same(t, forwardedPuts(t, ctx, f), 20)
			same(t, f.requestsAt("b:1"), 0)
			same(t, f.misrouted.Load() <= 1, true)
		})
	}
	onFake(t, "when it is retried", func(t *testing.T, ctx context.Context, f *fake) {
		f.silenceMembers()
		f.connect(t, Config{Endpoints: []string{"tunnel:1"}, Timeout: 50 * time.Millisecond})
		f.plan("Put", losesAnswer)
		is(t, errorOf(f.store.Put(ctx, "k", "v")), nil)
	})
}

// A plainLogin works without TLS, which the fake does not have.
type plainLogin struct{ *login }

func (plainLogin) RequireTransportSecurity() bool { return false }

func TestALearnedAddressGetsTheLoginOnlyInOurCluster(t *testing.T) {
	for _, id := range []string{"other", "", "ours"} {
		onFake(t, "with the id "+id, func(t *testing.T, ctx context.Context, f *fake) {
			f.lead("b:1")
			f.clusters["b:1"] = id
			f.connect(t, Config{Endpoints: []string{"tunnel:1"}})
			nodes, secret := f.client.nodes, &login{config: Config{User: "ada"}, header: "secret"}
			nodes.hasLogin, nodes.options = true, append(nodes.options, grpc.WithPerRPCCredentials(plainLogin{secret}))
			forwardedPuts(t, ctx, f)
			_, seen := f.logins.Load("b:1")
			same(t, seen, id == "ours")
		})
	}
}

func TestClientsBegin(t *testing.T) {
	for id, want := range map[string]string{"ours": "true true", "other": "true false"} {
		onFake(t, "at any endpoint of the first one's cluster: "+id, func(t *testing.T, ctx context.Context, f *fake) {
			f.clusters["b:1"], f.delays["a:1"] = id, 2*time.Second
			for range 30 {
				f.connect(t, Config{Endpoints: []string{"a:1", "b:1"}})
				Must(f.store.Count(ctx))
			}
			same(t, fmt.Sprint(f.requestsAt("a:1") > 0, f.requestsAt("b:1") > 0), want)
		})
	}
	onFake(t, "also at a node that has only the old call for its map", func(t *testing.T, ctx context.Context, f *fake) {
		f.plan("ClusterMap", always(isUnimplemented)...)
		clear(f.clusters)
		Must(f.store.Put(ctx, "k", "v"))
		f.servers["a:1"].Stop()
		is(t, errorOf(f.store.Put(ctx, "k", "v")), nil)
	})
}

func TestAGuessStandsInForAnUnknownLeader(t *testing.T) {
	known := newShardMap("", &api.ClusterMapResponse{
		Nodes:  []*api.ClusterMapResponse_Node{{Name: "a", Address: "a:1"}},
		Shards: []*api.ClusterMapResponse_Shard{{GuessedLeader: "a"}},
	})
	same(t, known.shards, []shard{{leader: "a:1"}})
}

func TestALeaderThatStaysReachable(t *testing.T) {
	for id, want := range map[string]int{"new": 0, "ours": 1} {
		onFake(t, "is used only while the endpoint leads to its cluster: "+id, func(t *testing.T, ctx context.Context, f *fake) {
			f.lead("b:1")
			f.connect(t, Config{Endpoints: []string{"tunnel:1"}})
			forwardedPuts(t, ctx, f)
			f.locked(func() { f.clusters["a:1"], f.served["b:1"] = id, 0 })
			time.Sleep(11 * time.Second)
			Must(f.store.Put(ctx, "k", "v"))
			same(t, f.requestsAt("b:1"), want)
		})
	}
}

func TestInAnOlderClusterAClientTurns(t *testing.T) {
	for second, want := range map[string]int{"mistaken:1": 0, "b:1": 1} {
		onFake(t, "only to an endpoint on the map: "+second, func(t *testing.T, ctx context.Context, f *fake) {
			clear(f.clusters)
			f.listeners[second], f.delays["a:1"] = f.listeners["b:1"], time.Second
			f.connect(t, Config{Endpoints: []string{"a:1", second}})
			f.client.nodes.start = second
			Must(f.store.Count(ctx))
			same(t, f.requestsAt("b:1"), want)
		})
	}
}
