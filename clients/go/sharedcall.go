package ringhold

import (
	"context"
	"errors"
	"io"
	"sync/atomic"
	"time"

	statuspb "google.golang.org/genproto/googleapis/rpc/status"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"ringhold.io/ringhold/internal/api"
)

var (
	errUnshared = errors.New("the request was not applied, and needs a call of its own")
	errNoAnswer = status.Error(codes.Internal, "a shared call brought no valid answer to the request")
)

// A sharedRequest is one attempt on its way through a [pipeline].
type sharedRequest struct {
	encoded  []byte // This is a whole PipelineRequest. Protobuf reads several in a row as one.
	deadline time.Time
	// Either the call claims the request to send it, or the caller claims it to withdraw it.
	claimed atomic.Bool
	outcome chan outcome
	// The caller closes left when it stops waiting, after it has set abandoned.
	left      chan struct{}
	abandoned bool
}

type outcome struct {
	response proto.Message
	sent     bool
	err      error
}

func (r *sharedRequest) await(ctx context.Context) outcome {
	defer close(r.left)
	select {
	case result := <-r.outcome:
		return result
	case <-ctx.Done():
		r.abandoned = true
		return outcome{sent: r.claimed.Swap(true), err: status.FromContextError(ctx.Err()).Err()}
	}
}

// call sends a group in one call, and returns when no caller waits for it any more.
func (p *pipeline) call(group []*sharedRequest) {
	ctx, cancel := context.WithDeadline(p.life, group[0].deadline)
	go func() {
		defer cancel()
		p.send(ctx, group)
	}()
	abandoned := false
	for _, request := range group {
		<-request.left
		abandoned = abandoned || request.abandoned
	}
	// A call that is fully answered ends by itself, which costs the node less than a reset.
	if abandoned {
		cancel()
	}
}

// send gives an outcome to each request that has not been withdrawn.
func (p *pipeline) send(ctx context.Context, group []*sharedRequest) {
	stream, err := p.connection.NewStream(ctx, &grpc.StreamDesc{ServerStreams: true}, api.Kv_Pipeline_FullMethodName)
	if err != nil {
		for _, request := range group {
			request.outcome <- outcome{err: err}
		}
		return
	}
	var encoded []byte
	open := make(map[uint32]*sharedRequest, len(group))
	for _, request := range group {
		if !request.claimed.Swap(true) {
			open[uint32(len(open))] = request
			encoded = append(encoded, request.encoded...)
		}
	}
	all := new(api.PipelineRequest)
	all.ProtoReflect().SetUnknown(encoded)
	if err = stream.SendMsg(all); err == nil {
		err = p.receive(stream, open)
	}
	for _, request := range open {
		request.outcome <- outcome{sent: true, err: err}
	}
}

// receive removes the requests that are answered from open, and returns the error for the others.
func (p *pipeline) receive(stream grpc.ClientStream, open map[uint32]*sharedRequest) error {
	began := time.Now()
	for first := true; ; first = false {
		var some api.PipelineResponse
		switch err := stream.RecvMsg(&some); {
		case err == nil:
		case err == io.EOF:
			return errNoAnswer
		case first && status.Code(err) == codes.Unimplemented:
			p.noteUnsupported()
			return errUnshared
		case first || diagnose(err, true, "").verdict == inDoubt:
			return err
		default: // The node has begun the requests, so a refusal of the call does not show that they were not applied.
			return status.Error(codes.Internal, status.Convert(err).Message())
		}
		if first {
			p.noteFirstAnswer(time.Since(began))
		}
		for _, one := range some.Responses {
			if request := open[one.Request]; request != nil {
				delete(open, one.Request)
				request.outcome <- outcomeOf(one)
			}
		}
	}
}

func outcomeOf(one *api.PipelineResponse_One) outcome {
	if response := responseIn(one); response != nil {
		return outcome{response: response, sent: true}
	}
	var refusal statuspb.Status
	if proto.Unmarshal(one.GetError(), &refusal) != nil || refusal.Code == int32(codes.OK) {
		return outcome{sent: true, err: errNoAnswer}
	}
	err := status.ErrorProto(&refusal)
	if diagnose(err, true, "").reason == "UNKNOWN_REQUEST" { // An older node shares fewer kinds of requests.
		err = errUnshared
	}
	return outcome{sent: true, err: err}
}
