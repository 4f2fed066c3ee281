package ringhold

import (
	"context"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"

	"ringhold.io/ringhold/internal/api"
)

// probe asks a node for its map in the background, unless it is being asked or has just been.
func (c *cluster) probe(n *node) {
	if n.probing.Swap(true) {
		return
	}
	go func() {
		defer n.probing.Store(false)
		ctx, cancel := context.WithTimeout(c.nodes.life, connectTimeMax)
		defer cancel()
		pause := refreshMin / 2
		if _, failed := c.ask(ctx, n); n.foreign.Load() {
			pause = 30 * time.Second
		} else if failed != nil {
			pause = time.Second
		}
		sleep(c.nodes.life, pause)
	}()
}

// mapAt returns the map of a node. Of a node of another cluster, it may return only the id.
func (c *cluster) mapAt(ctx context.Context, from *node) (*api.ClusterMapResponse, *failure) {
	id, included := c.includes(from)
	// A learned address gets the login only after it has told our id. No cluster has the id "unknown".
	if c.nodes.hasLogin && id != "" && !included && !c.nodes.isEndpoint(from) {
		answer, failed := mapOrID(withoutLogin(ctx), from, "unknown")
		if failed != nil && failed.verdict != refused {
			return nil, failed
		}
		if told := answer.GetClusterId(); told != id && (told != "" || !c.isDirect(from)) {
			return &api.ClusterMapResponse{ClusterId: told}, nil
		}
	}
	answer, failed := mapOf(ctx, from)
	// Another cluster may refuse our login. It still tells its id to a request that names ours.
	if id := c.id(); failed != nil && failed.verdict == refused && id != "" {
		return mapOrID(ctx, from, id)
	}
	return answer, failed
}

// mapOrID names a cluster. A node of another one tells its own id before it looks at the login.
func mapOrID(ctx context.Context, from *node, named string) (*api.ClusterMapResponse, *failure) {
	answer, failed := mapOf(metadata.AppendToOutgoingContext(ctx, clusterHeader, named), from)
	if failed != nil && failed.reason == WrongCluster && failed.metadata["cluster_id"] != "" {
		return &api.ClusterMapResponse{ClusterId: failed.metadata["cluster_id"]}, nil
	}
	return answer, failed
}

// recoveredAs returns the id of the node's cluster if that was recovered from the named one, and else "".
// known is false if the node has not said which is the case.
func recoveredAs(ctx context.Context, from *node, named string) (id string, known bool) {
	_, failed := mapOf(metadata.AppendToOutgoingContext(ctx, clusterHeader, named), from)
	if known = failed != nil && failed.reason == WrongCluster; known && failed.metadata["recovered_from"] == named {
		id = failed.metadata["cluster_id"]
	}
	return id, known
}

func mapOf(ctx context.Context, from *node) (*api.ClusterMapResponse, *failure) {
	var receiver peer.Peer
	answer, err := from.kv.ClusterMap(ctx, &api.ClusterMapRequest{}, grpc.Peer(&receiver))
	if status.Code(err) == codes.Unimplemented {
		// The oldest nodes have only Map. The fields of their answer have the same numbers.
		answer = new(api.ClusterMapResponse)
		err = from.connection.Invoke(ctx, api.Kv_Map_FullMethodName, &api.MapRequest{}, answer)
	}
	if err != nil {
		failed := diagnose(err, receiver.Addr != nil, from.address)
		if failed.verdict == inDoubt {
			failed.verdict = notNow // the caller's own request has not been sent
		}
		return nil, &failed
	}
	return answer, nil
}
