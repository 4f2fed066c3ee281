package ringhold

import (
	"cmp"
	"context"
	"math/rand/v2"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"
)

const (
	dialTimeout = 5 * time.Second
	// nextAddressAfter is how long one address of a name is tried alone.
	nextAddressAfter = 300 * time.Millisecond
)

// A network is what the client needs of the operating system to connect.
type network struct {
	lookup   func(ctx context.Context, host string) ([]string, error)
	dial     func(ctx context.Context, protocol, address string) (net.Conn, error)
	hasProxy func(address string) bool
}

func systemNetwork() network {
	return network{
		lookup: net.DefaultResolver.LookupHost,
		dial:   new(net.Dialer).DialContext,
		hasProxy: func(address string) bool {
			proxy, _ := http.ProxyFromEnvironment(&http.Request{URL: &url.URL{Scheme: "https", Host: address}})
			return proxy != nil
		},
	}
}

// A dialer takes the addresses of a name in turn. The kernel of a frozen node still accepts
// connections, so Go's own dialer would choose that node each time.
type dialer struct {
	network
	lastUsed sync.Map // maps HOST:PORT to the IP address of its latest connection
}

// connect looks the name up each time, and so finds a pod that has moved.
func (d *dialer) connect(ctx context.Context, address string) (net.Conn, error) {
	host, port, _ := net.SplitHostPort(address)
	ips, err := d.lookup(ctx, host)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	var dials sync.WaitGroup
	var mutex sync.Mutex
	var first net.Conn
	for _, ip := range d.inTurn(address, ips) {
		alone, next := context.WithTimeout(ctx, nextAddressAfter)
		dials.Go(func() {
			defer next()
			connection, failure := d.dial(ctx, "tcp", net.JoinHostPort(ip, port))
			mutex.Lock()
			defer mutex.Unlock()
			switch {
			case failure != nil:
				err = cmp.Or(err, failure)
			case first != nil:
				connection.Close()
			default:
				first = connection
				d.lastUsed.Store(address, ip)
				cancel()
			}
		})
		if <-alone.Done(); ctx.Err() != nil {
			break
		}
	}
	if dials.Wait(); first == nil {
		return nil, err
	}
	return first, nil
}

// inTurn begins after the address that was used last, and at first with a random one. The IP version
// that the system prefers stays in front, because the other one usually leads to the same nodes.
func (d *dialer) inTurn(address string, ips []string) []string {
	sorted, start := slices.Sorted(slices.Values(ips)), rand.N(len(ips))
	if last, known := d.lastUsed.Load(address); known {
		start = slices.Index(sorted, last.(string)) + 1
	}
	var preferred, others []string
	for _, ip := range slices.Concat(sorted[start:], sorted[:start]) {
		if strings.Contains(ip, ":") == strings.Contains(ips[0], ":") {
			preferred = append(preferred, ip)
		} else {
			others = append(others, ip)
		}
	}
	return append(preferred, others...)
}
