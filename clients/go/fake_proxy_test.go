package ringhold

import (
	"bytes"
	"context"
	"encoding/binary"
	"io"
	"net"
	"testing"
)

// These numbers are those of HTTP/2.
const (
	headersFrame, resetFrame, goAwayFrame = 1, 3, 7
	noError, refusedStream                = 0, 7
	frameHeaderBytes                      = 9
)

// An ending makes the frame with which a proxy ends a call.
type ending func(stream uint32) []byte

// refuse is what haproxy does if the node has died before its answer.
func refuse(stream uint32) []byte { return frame(resetFrame, stream, refusedStream) }

// retireBefore is what nginx does to the calls that follow the last one of a connection.
func retireBefore(stream uint32) []byte { return frame(goAwayFrame, 0, stream-2, noError) }

func frame(kind byte, stream uint32, words ...uint32) []byte {
	return Must(binary.Append([]byte{0, 0, byte(4 * len(words)), kind, 0}, binary.BigEndian, append([]uint32{stream}, words...)))
}

// A resettingProxy ends a call with a frame of its own, although the node has answered.
type resettingProxy struct {
	endings chan ending // These end the next calls that the node answers.
}

// behindProxy replaces the client with one whose connections pass a proxy.
func (f *fake) behindProxy(t *testing.T, ctx context.Context) resettingProxy {
	proxy := resettingProxy{make(chan ending, 1)}
	dial := func(ctx context.Context, protocol, address string) (net.Conn, error) {
		node, err := f.dial(ctx, protocol, address)
		return &proxiedConnection{Conn: node, proxy: proxy}, err
	}
	f.connectOver(t, Config{Endpoints: []string{"a:1"}}, dial)
	Must(f.store.Put(ctx, "greeted", ""))
	return proxy
}

// ends is the fault of a call that the proxy ends after the node has done what inner says.
func (p resettingProxy) ends(how ending, inner fault) fault {
	return func(ctx context.Context, apply func() error) error {
		p.endings <- how
		return inner(ctx, apply)
	}
}

type proxiedConnection struct {
	net.Conn
	proxy  resettingProxy
	unread bytes.Buffer
}

func (c *proxiedConnection) Read(into []byte) (int, error) {
	if c.unread.Len() > 0 {
		return c.unread.Read(into)
	}
	header := make([]byte, frameHeaderBytes)
	if _, err := io.ReadFull(c.Conn, header); err != nil {
		return 0, err
	}
	if header[3] == headersFrame {
		select {
		case end := <-c.proxy.endings:
			c.unread.Write(end(binary.BigEndian.Uint32(header[5:])))
		default:
		}
	}
	// The answer follows all the same, because later headers are compressed with its help.
	c.unread.Write(header)
	if _, err := io.CopyN(&c.unread, c.Conn, int64(binary.BigEndian.Uint32(header)>>8)); err != nil {
		return 0, err
	}
	return c.unread.Read(into)
}
