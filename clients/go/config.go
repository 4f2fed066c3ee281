package ringhold

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"os"
	"strconv"
	"strings"
	"time"
)

// Config says where a cluster is, and who calls it.
type Config struct {
	// Endpoints are HOST:PORT of one or more nodes. The client learns of the others.
	// They say which cluster is meant.
	Endpoints []string
	// CACertFile has the authority that signed the nodes' certificates. It turns TLS on.
	CACertFile string
	// CertFile and CertKeyFile have the certificate that the client shows, and its key.
	CertFile, CertKeyFile string
	// TokenFile has a token. It may be replaced while the client runs.
	TokenFile string
	// User takes precedence over TokenFile, and PasswordFile over Password.
	User, Password, PasswordFile string
	// ConnectTo maps the address of a node to that of a port-forward to it.
	ConnectTo map[string]string
	// Timeout limits a request with its retries if its context has no deadline. Zero means 10 s.
	Timeout time.Duration
}

// FromEnvironment reads the RINGHOLD_* variables that kv reads, and that a pod gets.
func FromEnvironment() Config {
	variable := func(name string) string { return strings.TrimSpace(os.Getenv("RINGHOLD_" + name)) }
	connectTo := map[string]string{}
	for _, pair := range list(variable("CONNECT_TO")) {
		from, to, _ := strings.Cut(pair, "=")
		connectTo[from] = to
	}
	return Config{
		Endpoints:    list(cmp.Or(variable("ENDPOINTS"), "127.0.0.1:7400")),
		CACertFile:   variable("CACERT"),
		CertFile:     variable("CERT"),
		CertKeyFile:  variable("CERT_KEY"),
		TokenFile:    variable("TOKEN_FILE"),
		User:         variable("USER"),
		Password:     variable("PASSWORD"),
		PasswordFile: variable("PASSWORD_FILE"),
		ConnectTo:    connectTo,
	}
}

func list(text string) []string { return strings.Fields(strings.ReplaceAll(text, ",", " ")) }

func (c Config) addresses() ([]string, error) {
	for from, to := range c.ConnectTo {
		if !isAddress(from) || !isAddress(to) {
			return nil, fmt.Errorf("%s=%s in ConnectTo (RINGHOLD_CONNECT_TO) is not like node-0.example:7400=127.0.0.1:7400", from, to)
		}
	}
	var addresses []string
	for _, endpoint := range list(strings.Join(c.Endpoints, ",")) {
		if strings.Contains(endpoint, "@") { // not repeated in the message, since it may hold a password
			return nil, errors.New("an endpoint cannot name a user; set User (RINGHOLD_USER) instead")
		}
		address := strings.TrimSuffix(endpoint, "/")
		switch scheme, rest, _ := strings.Cut(address, "://"); strings.ToLower(scheme) {
		case "https", "grpcs":
			if c.CACertFile == "" {
				return nil, fmt.Errorf("%s needs CACertFile (RINGHOLD_CACERT)", endpoint)
			}
			address = rest
		case "http", "grpc":
			address = rest
		}
		if !isAddress(address) {
			return nil, fmt.Errorf("the endpoint %q is not HOST:PORT, such as localhost:7400", endpoint)
		}
		addresses = append(addresses, address)
	}
	if len(addresses) == 0 {
		return nil, errors.New("there is no endpoint; give HOST:PORT of a node")
	}
	return addresses, nil
}

func isAddress(text string) bool {
	host, port, _ := net.SplitHostPort(text)
	number, err := strconv.ParseUint(port, 10, 16)
	return host != "" && err == nil && number > 0
}
