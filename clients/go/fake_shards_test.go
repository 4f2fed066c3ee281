package ringhold

import (
	"context"
	"fmt"
	"sync"
	"testing"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"ringhold.io/ringhold/internal/api"
)

// lead gives the fake one shard for each leader. Without it, the fake's map has no shards.
func (f *fake) lead(leaders ...string) {
	f.locked(func() { f.leaders, f.term = leaders, f.term+1 })
}

func (f *fake) ClusterMap(context.Context, *api.ClusterMapRequest) (*api.ClusterMapResponse, error) {
	answer := &api.ClusterMapResponse{Nodes: []*api.ClusterMapResponse_Node{{Name: "a:1", Address: "a:1"}, {Name: "b:1", Address: "b:1"}}}
	for _, leader := range f.leaders {
		answer.Shards = append(answer.Shards, &api.ClusterMapResponse_Shard{Replicas: []string{"a:1", "b:1"}, Leader: leader, Term: f.term})
	}
	return answer, nil
}

func (*fake) Map(context.Context, *api.MapRequest) (*api.MapResponse, error) {
	return &api.MapResponse{Nodes: []*api.MapResponse_Node{{Address: "a:1"}, {Address: "b:1"}}}, nil
}

// route counts the requests that reach a follower, which answers gets itself. It needs the mutex.
func (f *fake) route(ctx context.Context, address string, request any) error {
	keyed, ok := request.(interface{ GetKey() []byte })
	if !ok || len(f.leaders) == 0 || f.leaders[(keyHash(keyed.GetKey())>>32)*uint64(len(f.leaders))>>32] == address {
		return nil
	}
	if _, reads := request.(*api.GetRequest); reads || metadata.ValueFromIncomingContext(ctx, "ringhold-no-forward") == nil {
		f.forwarded.Add(1)
		return nil
	}
	f.misrouted.Add(1)
	return Must(status.Convert(no("NOT_LEADER")).WithDetails(&errdetails.RetryInfo{})).Err()
}

// A fakeNode passes each request of a shared call through the interceptor of its node.
type fakeNode struct {
	*fake
	unary grpc.UnaryServerInterceptor
}

// StreamingPipeline gives each message the next fault that is planned for "Pipeline".
func (n fakeNode) StreamingPipeline(stream api.Kv_StreamingPipelineServer) error {
	n.streams.Add(1)
	ctx, end := context.WithCancelCause(stream.Context())
	defer end(nil)
	answers := make(chan *api.PipelineResponse_One, callRequestsMax)
	go func() {
		var messages sync.WaitGroup
		next := 0
		for message, err := stream.Recv(); err == nil; message, err = stream.Recv() {
			first := next
			if next += len(message.Requests); next > callRequestsMax {
				panic("the call has too many requests")
			}
			messages.Go(func() {
				if err := n.nextFault("Pipeline")(ctx, func() error { return n.answerAll(ctx, message, first, answers) }); err != nil {
					end(err)
				}
			})
		}
		messages.Wait()
		close(answers)
	}()
	for {
		select {
		case answer, more := <-answers:
			if !more {
				return context.Cause(ctx)
			}
			stream.Send(&api.PipelineResponse{Responses: []*api.PipelineResponse_One{answer}, Busy: n.busy.Load()})
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

func (n fakeNode) answerAll(ctx context.Context, message *api.PipelineRequest, first int, answers chan<- *api.PipelineResponse_One) error {
	n.batches.Add(1)
	n.sharedRequests.Add(int32(len(message.Requests)))
	var all sync.WaitGroup
	for i, one := range message.Requests {
		all.Go(func() {
			answer := n.answer(ctx, one)
			answer.Request = uint32(first + i)
			answers <- answer
		})
	}
	all.Wait()
	return nil
}

func (n fakeNode) answer(ctx context.Context, one *api.PipelineRequest_One) *api.PipelineResponse_One {
	answer, err := new(api.PipelineResponse_One), no("UNKNOWN_REQUEST")
	switch r := one.Request.(type) {
	case *api.PipelineRequest_One_Get:
		answer.Response = &api.PipelineResponse_One_Get{Get: intercepted(ctx, n, "Get", n.Get, r.Get, &err)}
	case *api.PipelineRequest_One_Put:
		answer.Response = &api.PipelineResponse_One_Put{Put: intercepted(ctx, n, "Put", n.Put, r.Put, &err)}
	case *api.PipelineRequest_One_Edit:
		answer.Response = &api.PipelineResponse_One_Edit{Edit: intercepted(ctx, n, "Edit", n.Edit, r.Edit, &err)}
	case *api.PipelineRequest_One_Update:
		answer.Response = &api.PipelineResponse_One_Siblings{Siblings: intercepted(ctx, n, "Update", n.Update, r.Update, &err)}
	}
	if err != nil {
		answer.Response = &api.PipelineResponse_One_Error{Error: Must(proto.Marshal(status.Convert(err).Proto()))}
	}
	return answer
}

func intercepted[Q, R any](ctx context.Context, n fakeNode, name string, method func(context.Context, Q) (R, error), request Q, err *error) R {
	var response any
	response, *err = n.unary(ctx, request, &grpc.UnaryServerInfo{FullMethod: name}, func(ctx context.Context, _ any) (any, error) { return method(ctx, request) })
	typed, _ := response.(R)
	return typed
}

// together runs so many callers at once, each with a key of its own.
func together(t *testing.T, callers int, call func(key string) error) {
	var all sync.WaitGroup
	for i := range callers {
		all.Go(func() { is(t, call(fmt.Sprint(i)), nil) })
	}
	all.Wait()
}
