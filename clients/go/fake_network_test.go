package ringhold

import (
	"context"
	"io"
	"net"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"ringhold.io/ringhold/internal/api"
)

// lookup knows one name with several addresses, which always come in the same order.
func (f *fake) lookup(ctx context.Context, host string) ([]string, error) {
	var delay time.Duration
	f.locked(func() { delay = f.delays[host+":1"] })
	if sleep(ctx, delay); host == "service" {
		return []string{"frozen", "dropping", "tunnel"}, nil
	}
	return []string{host}, ctx.Err()
}

func (f *fake) dial(ctx context.Context, _, address string) (net.Conn, error) {
	f.dials.Add(1)
	switch address {
	case "dropping:1":
		return nil, hangs(ctx, nil)
	case "frozen:1":
		near, far := net.Pipe()
		go io.Copy(io.Discard, far)
		return near, nil
	}
	return f.listeners[address].DialContext(ctx)
}

// silenceMembers leaves only the way through the tunnel.
func (f *fake) silenceMembers() {
	f.locked(func() { f.delays["a:1"], f.delays["b:1"] = time.Hour, time.Hour })
}

// recreate puts a recovery of the cluster, which has lost all keys, at the same addresses.
func (f *fake) recreate() {
	f.locked(func() {
		f.clusters["a:1"], f.clusters["b:1"], f.history = "new", "new", nil
		clear(f.entries)
		clear(f.answers)
		clear(f.served)
	})
}

func (f *fake) requestsAt(address string) (count int) {
	f.locked(func() { count = f.served[address] })
	return count
}

// newNode returns a server that tells its cluster id, and refuses requests for another.
func (f *fake) newNode(address string) *grpc.Server {
	admit := func(ctx context.Context, request any) error {
		f.mutex.Lock()
		defer f.mutex.Unlock()
		if metadata.ValueFromIncomingContext(ctx, "authorization") != nil {
			f.logins.Store(address, true)
		}
		for _, meant := range metadata.ValueFromIncomingContext(ctx, "ringhold-cluster-id") {
			if own := f.clusters[address]; own != "" && own != meant && !f.ignoresClusterIDs {
				facts := map[string]string{"cluster_id": own, "recovered_from": meant}
				if own == "stranger" {
					delete(facts, "recovered_from")
				}
				return noWith(WrongCluster, facts)
			}
		}
		if f.clusters[address] == "secured" {
			return no("UNAUTHENTICATED")
		}
		if _, greets := request.(*api.ClusterMapRequest); !greets {
			f.served[address]++
		}
		return f.route(ctx, address, request)
	}
	unary := func(ctx context.Context, request any, info *grpc.UnaryServerInfo, handle grpc.UnaryHandler) (any, error) {
		if err := admit(ctx, request); err != nil {
			return nil, err
		}
		response, err := f.intercept(ctx, request, info, handle)
		if answer, ok := response.(*api.ClusterMapResponse); ok {
			f.locked(func() { answer.ClusterId = f.clusters[address] })
		}
		return response, err
	}
	streams := func(server any, stream grpc.ServerStream, _ *grpc.StreamServerInfo, handle grpc.StreamHandler) error {
		if err := admit(stream.Context(), nil); err != nil {
			return err
		}
		return handle(server, stream)
	}
	server := grpc.NewServer(grpc.UnaryInterceptor(unary), grpc.StreamInterceptor(streams))
	api.RegisterKvServer(server, fakeNode{f, unary})
	return server
}
