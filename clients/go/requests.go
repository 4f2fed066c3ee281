package ringhold

import (
	"google.golang.org/protobuf/proto"

	"ringhold.io/ringhold/internal/api"
)

// routingKey returns the key whose leader should get the request, or nil if any node is as good.
func routingKey(request proto.Message) []byte {
	switch r := request.(type) {
	case *api.GetSiblingsRequest, *api.UpdateRequest: // AVAILABLE keyspaces have no leaders.
	case interface{ GetKey() []byte }:
		return r.GetKey()
	case *api.BatchRequest:
		if len(r.Operations) == 0 {
			return nil
		}
		if put := r.Operations[0].GetPut(); put != nil {
			return put.Key
		}
		return r.Operations[0].GetDelete().GetKey()
	case *api.TxnRequest:
		if len(r.Writes) > 0 {
			return r.Writes[0].Key
		}
		if len(r.Checks) > 0 {
			return r.Checks[0].Key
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
