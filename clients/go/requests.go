package ringhold

import (
	"bytes"
	"cmp"
	"slices"

	"google.golang.org/protobuf/proto"

	"ringhold.io/ringhold/internal/api"
)

// routingKey returns the key whose leader should get the request, or nil if any node is as good.
func routingKey(request proto.Message) []byte {
	switch r := request.(type) {
	case *api.GetSiblingsRequest, *api.UpdateRequest: // AVAILABLE keyspaces have no leaders.
	case interface{ GetKey() []byte }:
		return r.GetKey()
	case *api.ScanRequest:
		// A snapshot is not routed, because taking it can involve all shards.
		if r.Snapshot == nil && shareTag(r.Start, r.End) {
			return r.Start
		}
	case *api.BatchRequest:
		var counters, others [][]byte
		for _, one := range r.Operations {
			if one.GetEdit().GetIncrement() != nil {
				counters = append(counters, one.GetEdit().Key)
			} else { // Only one of these keys is set.
				others = append(others, slices.Concat(one.GetPut().GetKey(), one.GetDelete().GetKey(), one.GetEdit().GetKey()))
			}
		}
		return anchor(counters, others)
	case *api.TxnRequest:
		var counters, others [][]byte
		for _, check := range r.Checks {
			if check.End != nil {
				return check.Key
			}
			others = append(others, check.Key)
		}
		for _, write := range r.Writes {
			if isIncrement(write) && len(r.Writes) > 1 {
				counters = append(counters, write.Key)
			} else {
				others = append(others, write.Key)
			}
		}
		return anchor(counters, others)
	}
	return nil
}

// anchor returns the key whose shard will decide a transaction. Its leader needs the fewest calls.
func anchor(counters, others [][]byte) []byte {
	for _, keys := range [][][]byte{counters, others} {
		if len(keys) > 0 {
			return slices.MinFunc(keys, func(a, b []byte) int { return cmp.Or(len(a)-len(b), bytes.Compare(a, b)) })
		}
	}
	return nil
}

// pipelined returns nil for a request that needs a call of its own, such as the renewal of a lease.
func pipelined(request proto.Message) *api.PipelineRequest_One {
	one := new(api.PipelineRequest_One)
	switch r := request.(type) {
	case *api.GetRequest:
		one.Request = &api.PipelineRequest_One_Get{Get: r}
	case *api.PutRequest:
		one.Request = &api.PipelineRequest_One_Put{Put: r}
	case *api.DeleteRequest:
		one.Request = &api.PipelineRequest_One_Delete{Delete: r}
	case *api.EditRequest:
		one.Request = &api.PipelineRequest_One_Edit{Edit: r}
	case *api.TxnRequest:
		one.Request = &api.PipelineRequest_One_Txn{Txn: r}
	case *api.GetSiblingsRequest:
		one.Request = &api.PipelineRequest_One_GetSiblings{GetSiblings: r}
	case *api.UpdateRequest:
		one.Request = &api.PipelineRequest_One_Update{Update: r}
	default:
		return nil
	}
	return one
}

// responseIn returns nil if the node has answered with an error.
func responseIn(one *api.PipelineResponse_One) proto.Message {
	switch r := one.Response.(type) {
	case *api.PipelineResponse_One_Get:
		return r.Get
	case *api.PipelineResponse_One_Put:
		return r.Put
	case *api.PipelineResponse_One_Delete:
		return r.Delete
	case *api.PipelineResponse_One_Edit:
		return r.Edit
	case *api.PipelineResponse_One_Txn:
		return r.Txn
	case *api.PipelineResponse_One_Siblings:
		return r.Siblings
	}
	return nil
}
