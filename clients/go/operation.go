package ringhold

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
)

// An operation is the calls that must all go to one cluster, such as the pages of a scan, or the
// reads and the commit of a transaction. It travels in their context.
type operation struct {
	mutex    sync.Mutex
	clusters []string // the ids of the clusters whose answers it relies on
}

type operationKey struct{}

// begin returns a context whose calls are one operation. If ctx belongs to one already, they join it.
func (c *Client) begin(ctx context.Context) (context.Context, error) {
	switch {
	case c == nil || c.nodes == nil:
		return nil, errNotConnected
	case ctx == nil:
		return nil, refusal(Usage, "the context is nil; pass context.Background() if you have none")
	case ctx.Value(operationKey{}) != nil:
		return ctx, nil
	}
	return new(operation).in(ctx), nil
}

var errNotConnected = refusal(Usage, "this client or store was not made by Connect; call that, and take stores from Client.Keyspace")

func operationOf(ctx context.Context) *operation { return ctx.Value(operationKey{}).(*operation) }

// in returns a context whose calls belong to the operation.
func (o *operation) in(ctx context.Context) context.Context {
	return context.WithValue(ctx, operationKey{}, o)
}

// bindTerms keeps a write with a version or a fence out of other clusters, where the same numbers
// mean something else.
func (c *Client) bindTerms(ctx context.Context, t terms) {
	if t.condition.Fence != nil || t.condition.GetIfVersion() != 0 {
		operationOf(ctx).bind(cmp.Or(t.fenceCluster, c.cluster.id()))
	}
}

func (o *operation) bind(cluster string) {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	if cluster != "" && !slices.Contains(o.clusters, cluster) {
		o.clusters = append(o.clusters, cluster)
	}
}

// cluster returns the first cluster that the operation was bound to, if any.
func (o *operation) cluster() string {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	return cmp.Or(o.clusters...)
}

// refusalIn returns nil if the operation may go on in that cluster.
func (o *operation) refusalIn(cluster string) *failure {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	for _, own := range o.clusters {
		if cluster != "" && own != cluster {
			message := fmt.Sprintf("the call relies on the cluster %s, and the endpoints lead to %s; if that one is meant, read again and begin anew", own, cluster)
			return &failure{verdict: refused, reason: WrongCluster, message: message, metadata: map[string]string{"cluster_id": cluster}}
		}
	}
	return nil
}
