package ringhold

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"sync"
	"time"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
)

func (c Config) credentials() ([]grpc.DialOption, error) {
	if c.CACertFile == "" {
		if cmp.Or(c.User, c.TokenFile, c.CertFile, c.CertKeyFile) != "" {
			return nil, errors.New("a user, a token or a certificate is sent only with TLS; set CACertFile (RINGHOLD_CACERT)")
		}
		return []grpc.DialOption{grpc.WithTransportCredentials(insecure.NewCredentials())}, nil
	}
	first, err := c.readTLS()
	if err != nil {
		return nil, err
	}
	options := []grpc.DialOption{grpc.WithTransportCredentials(renewedTLS{first, c})}
	if !c.hasLogin() {
		return options, nil
	}
	header, err := c.readLogin()
	return append(options, grpc.WithPerRPCCredentials(&login{config: c, header: header, readAt: time.Now()})), err
}

func (c Config) hasLogin() bool { return c.User != "" || c.TokenFile != "" }

// renewedTLS reads the files for each connection, because a program can outlive its certificates.
type renewedTLS struct {
	credentials.TransportCredentials
	config Config
}

func (r renewedTLS) Clone() credentials.TransportCredentials { return r }

func (r renewedTLS) ClientHandshake(ctx context.Context, authority string, raw net.Conn) (net.Conn, credentials.AuthInfo, error) {
	current, err := r.config.readTLS()
	if err != nil {
		current = r.TransportCredentials // they may be half replaced at this moment
	}
	return current.ClientHandshake(ctx, authority, raw)
}

func (c Config) readTLS() (credentials.TransportCredentials, error) {
	authorities, err := readText(c.CACertFile)
	if err != nil {
		return nil, err
	}
	settings := &tls.Config{RootCAs: x509.NewCertPool()}
	if !settings.RootCAs.AppendCertsFromPEM([]byte(authorities)) {
		return nil, fmt.Errorf("%s holds no certificate in PEM form, which begins with -----BEGIN CERTIFICATE-----", c.CACertFile)
	}
	if (c.CertFile == "") != (c.CertKeyFile == "") {
		return nil, errors.New("CertFile (RINGHOLD_CERT) and CertKeyFile (RINGHOLD_CERT_KEY) need each other, and one is missing")
	}
	if c.CertFile != "" {
		certificate, certificateErr := readText(c.CertFile)
		key, keyErr := readText(c.CertKeyFile)
		pair, pairErr := tls.X509KeyPair([]byte(certificate), []byte(key))
		if err := cmp.Or(certificateErr, keyErr, pairErr); err != nil {
			return nil, fmt.Errorf("%s and %s must be a certificate and its key in PEM form: %w", c.CertFile, c.CertKeyFile, err)
		}
		settings.Certificates = []tls.Certificate{pair}
	}
	return credentials.NewTLS(settings), nil
}

// login tells the nodes with each call who makes it.
type login struct {
	config Config
	mutex  sync.Mutex
	header string
	readAt time.Time
}

func (*login) RequireTransportSecurity() bool { return true }

type withoutLoginKey struct{}

// withoutLogin returns a context whose calls carry neither password nor token.
func withoutLogin(ctx context.Context) context.Context {
	return context.WithValue(ctx, withoutLoginKey{}, true)
}

func (l *login) GetRequestMetadata(ctx context.Context, _ ...string) (map[string]string, error) {
	if ctx.Value(withoutLoginKey{}) != nil {
		return nil, nil
	}
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if l.config.User == "" && time.Since(l.readAt) >= time.Second {
		l.readAt = time.Now()
		// While the file is being replaced, the token from before may still hold.
		if header, err := l.config.readLogin(); err == nil {
			l.header = header
		}
	}
	return map[string]string{"authorization": l.header}, nil
}

func (c Config) readLogin() (header string, err error) {
	if c.User == "" {
		token, err := readText(c.TokenFile)
		if err == nil && (token == "" || strings.ContainsFunc(token, func(r rune) bool { return r < ' ' || r > '~' })) {
			err = fmt.Errorf("%s is not one line of ASCII; give a file with only the token", c.TokenFile)
		}
		return "Bearer " + token, err
	}
	password := c.Password
	if c.PasswordFile != "" {
		if password, err = readText(c.PasswordFile); err != nil {
			return "", err
		}
		if strings.ContainsAny(password, "\x00\ufffd") {
			return "", fmt.Errorf("%s is neither UTF-8, nor UTF-16 with a byte order mark; save it as UTF-8", c.PasswordFile)
		}
	}
	if password == "" {
		return "", fmt.Errorf("the password of user %s is missing; set Password (RINGHOLD_PASSWORD) or PasswordFile (RINGHOLD_PASSWORD_FILE)", c.User)
	}
	return "Basic " + base64.StdEncoding.EncodeToString([]byte(c.User+":"+password)), nil
}

// readText also takes what editors and shells on Windows write.
func readText(path string) (string, error) {
	const bytesMax = 1 << 20
	file, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer file.Close()
	text, err := io.ReadAll(io.LimitReader(transform.NewReader(file, unicode.BOMOverride(unicode.UTF8.NewDecoder())), bytesMax+1))
	if len(text) > bytesMax {
		return "", fmt.Errorf("%s has more than 1 MiB, too much for a certificate or a secret; check the path", path)
	}
	return strings.TrimSpace(string(text)), err
}
