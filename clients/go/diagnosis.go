package ringhold

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"google.golang.org/genproto/googleapis/rpc/code"
	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

const (
	errorDomain     = "ringhold.io"
	bodyLimitAdvice = "let it take 8 MiB (in nginx, set client_max_body_size 8m)"
	// With these words gRPC begins the message for an answer that a proxy has made itself.
	proxyAnswer = "unexpected HTTP status code received from server: "
	// With these words gRPC ends a call that a GOAWAY has named as unread. If they change, the client
	// doubts more than it needs to, which is safe.
	connectionDraining = "the connection is draining"
	streamRejected     = "the stream is rejected because server is draining the connection"
)

type verdict int

const (
	inDoubt verdict = iota // it may have been applied
	refused                // the node said no, and will say so again
	notNow                 // nothing was done, and another attempt may succeed
	unable                 // nothing was done, and the node needs an administrator
	absent                 // no node is at the address
)

// A failure is why one attempt brought no answer.
type failure struct {
	verdict    verdict
	reason     Reason
	message    string
	metadata   map[string]string
	retryAfter time.Duration
	isFromNode bool // A node has made the error, and not gRPC or a proxy.
}

var clientClosed = failure{reason: "CLOSED", message: "the client is closed; connect a new one"}

func (f failure) as(kind Kind, cause error) error {
	return &Error{kind, f.reason, f.message, f.metadata, cause}
}

// isJudged reports whether the shard itself has refused. Only it knows the request's identity, and
// so that no earlier attempt was applied.
func (f failure) isJudged() bool {
	return slices.Contains([]Reason{ConditionFailed, Fenced, "TOO_MANY_LEASES", "NOT_A_NUMBER", "OVERFLOW", "NO_SUCH_KEY", "LEASED"}, f.reason)
}

// isMisrouted reports whether the node is well, but does not lead the shard of the key.
func (f failure) isMisrouted() bool {
	return f.verdict == notNow && slices.Contains([]Reason{"NOT_LEADER", "SHARD_MOVED", "SHARD_SPLIT"}, f.reason)
}

// isTimeout reports whether the attempt's context ended before there was a connection or an answer.
// UNREACHABLE counts only if its verdict is notNow. Otherwise the connection has failed.
func (f failure) isTimeout() bool {
	return f.reason == "TIMEOUT" || f.reason == "UNREACHABLE" && f.verdict == notNow
}

// isRetired reports whether the other side has ended the connection in good order, before it read the call.
func (f failure) isRetired() bool { return f.reason == "CONNECTION_LOST" && f.verdict == notNow }

// isOutage reports whether the node may be unable to answer any request.
func (f failure) isOutage() bool {
	return slices.Contains([]Reason{"TIMEOUT", "CONNECTION_LOST", "UNREACHABLE", "NOT_RINGHOLD", "NOT_READY"}, f.reason)
}

// diagnose finds an attempt inDoubt unless it is certain that nothing was applied.
func diagnose(err error, sent bool, address string) failure {
	answer := status.Convert(err)
	f := failure{message: answer.Message()}
	mayRetry := false
	for _, detail := range answer.Details() {
		switch detail := detail.(type) {
		case *errdetails.ErrorInfo:
			if detail.Domain == errorDomain {
				f.reason, f.metadata, f.isFromNode = Reason(detail.Reason), detail.Metadata, true
			}
		case *errdetails.RetryInfo:
			mayRetry, f.retryAfter = true, detail.RetryDelay.AsDuration()
		}
	}
	switch {
	case f.reason == "":
		return diagnoseTransport(answer, sent, address)
	case mayRetry, f.reason == WrongCluster:
		f.verdict = notNow
	case f.reason == "DISK_FULL":
		f.verdict = unable
	case isRefusal(answer.Code()):
		f.verdict = refused
	}
	return f
}

func diagnoseTransport(answer *status.Status, sent bool, address string) failure {
	own := func(v verdict, reason Reason, what string) failure {
		return failure{verdict: v, reason: reason, message: fmt.Sprintf("%s %s: %s", address, what, answer.Message())}
	}
	switch c := answer.Code(); {
	case c == codes.Unimplemented:
		return own(absent, "NOT_RINGHOLD", "is not the gRPC port of a node (7400 by default), or the node is too old for this call")
	// Unlike a refused stream, a GOAWAY can be trusted: a proxy names the last call that it has read.
	case c == codes.Unavailable && (answer.Message() == connectionDraining || answer.Message() == streamRejected):
		return own(notNow, "CONNECTION_LOST", "retired the connection before it read the request")
	case !sent && (c == codes.DeadlineExceeded || c == codes.Canceled):
		return own(notNow, "UNREACHABLE", "gave no connection in time")
	case !sent && strings.Contains(answer.Message(), "HTTP/1.1"):
		return own(absent, "UNREACHABLE", "does not speak HTTP/2; give the gRPC port of a node, or let the proxy accept HTTP/2 (in nginx, add http2 to listen)")
	case !sent:
		return own(absent, "UNREACHABLE", "cannot be reached; check that a node has its gRPC port there, and if it uses TLS, CACertFile (RINGHOLD_CACERT)")
	case isTooLargeForProxy(answer): // A node begins nothing before it has the whole message.
		return own(refused, "LIMIT_EXCEEDED", "is a proxy that refused the request as too large; send less, or "+bodyLimitAdvice)
	case strings.HasPrefix(answer.Message(), proxyAnswer+"502"):
		return own(inDoubt, "CONNECTION_LOST", "is a proxy that got no answer from a node; if the nodes run, check that it speaks HTTP/2 to their gRPC port (grpc_pass in nginx, and mode tcp or proto h2 in haproxy)")
	case isRefusal(c) && c != codes.ResourceExhausted: // that can be a proxy's reset of a call that it has passed on
		return own(refused, Reason(code.Code(c).String()), "refused the request")
	case c == codes.DeadlineExceeded:
		return own(inDoubt, "TIMEOUT", "did not answer in time")
	case c == codes.Canceled:
		return own(inDoubt, "INTERRUPTED", "had not answered when the call was canceled")
	case c == codes.Unavailable:
		return own(inDoubt, "CONNECTION_LOST", "lost the connection before it answered")
	default:
		return own(inDoubt, "SERVER_FAILED", "failed")
	}
}

func isTooLargeForProxy(answer *status.Status) bool {
	return strings.HasPrefix(answer.Message(), proxyAnswer+"413")
}

func isRefusal(c codes.Code) bool {
	return slices.Contains([]codes.Code{
		codes.InvalidArgument, codes.NotFound, codes.AlreadyExists, codes.PermissionDenied, codes.ResourceExhausted,
		codes.FailedPrecondition, codes.OutOfRange, codes.Unimplemented, codes.Unauthenticated,
	}, c)
}
