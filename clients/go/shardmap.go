package ringhold

import (
	"cmp"
	"math/bits"
	"slices"
	"sort"

	"ringhold.io/ringhold/internal/api"
)

// A shardMap says which shard has a key, and which nodes have that shard. It is immutable.
type shardMap struct {
	clusterID string
	epoch     uint64
	shards    []shard // The index is the number of the shard.
	arcs      []arc   // They are sorted by start. Without any, all arcs are equally long.
}

// A shard names its nodes by their addresses. The leader is empty if it is unknown, and a guess if the term is 0.
type shard struct {
	replicas []string
	leader   string
	term     uint64
}

type arc struct {
	start uint64
	shard int
}

// newShardMap returns nil unless the answer gives every key a shard.
func newShardMap(clusterID string, answer *api.ClusterMapResponse) *shardMap {
	starts := answer.ArcStarts
	if len(answer.Shards) == 0 || len(starts) > 0 && (len(starts) != len(answer.Shards) || !slices.Contains(starts, 0)) {
		return nil
	}
	addresses := map[string]string{}
	for _, member := range answer.Nodes {
		addresses[member.Name] = member.Address
	}
	m := &shardMap{clusterID: clusterID, epoch: answer.Epoch}
	for _, each := range answer.Shards {
		s := shard{leader: addresses[cmp.Or(each.Leader, each.GuessedLeader)], term: each.Term}
		for _, name := range each.Replicas {
			s.replicas = append(s.replicas, addresses[name])
		}
		m.shards = append(m.shards, s)
	}
	for number, start := range starts {
		m.arcs = append(m.arcs, arc{start, number})
	}
	slices.SortFunc(m.arcs, func(a, b arc) int { return cmp.Compare(a.start, b.start) })
	return m
}

func (m *shardMap) shardAt(hash uint64) int {
	if len(m.arcs) == 0 {
		number, _ := bits.Mul64(hash, uint64(len(m.shards)))
		return int(number)
	}
	next := sort.Search(len(m.arcs), func(i int) bool { return m.arcs[i].start > hash })
	return m.arcs[next-1].shard
}

// merged takes the placement of the later epoch, and for each shard the leader of the later term,
// because a node may lag behind or know only some leaders. A split keeps the numbers of the shards.
func (m *shardMap) merged(news *shardMap) *shardMap {
	if m == nil || m.clusterID != news.clusterID {
		return news
	}
	result := *news
	if m.epoch > news.epoch {
		result = *m
	}
	result.shards = slices.Clone(result.shards)
	for i := range min(len(m.shards), len(news.shards)) {
		latest := m.shards[i]
		if told := news.shards[i]; told.leader != "" && told.term >= latest.term {
			latest = told
		}
		result.shards[i].leader, result.shards[i].term = latest.leader, latest.term
	}
	return &result
}

func (m *shardMap) hasLeadersOf(other *shardMap) bool {
	return m != nil && slices.EqualFunc(m.shards, other.shards, func(a, b shard) bool { return a.leader == b.leader })
}
