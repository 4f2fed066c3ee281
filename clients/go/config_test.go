package ringhold

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func fileWith(t *testing.T, content string) string {
	path := filepath.Join(t.TempDir(), "file")
	return Must(path, os.WriteFile(path, []byte(content), 0o600))
}

func says(t *testing.T, err error, words string) {
	t.Helper()
	if !strings.Contains(fmt.Sprint(err), words) {
		t.Errorf("got %v, want %q in it", err, words)
	}
}

func TestOnlyConnectWithoutEndpointsReadsVariables(t *testing.T) {
	t.Setenv("RINGHOLD_ENDPOINTS", "a:1")
	t.Setenv("RINGHOLD_CACERT", "")
	t.Setenv("RINGHOLD_TOKEN_FILE", fileWith(t, "secret"))
	says(t, errorOf(Connect()), "only with TLS")
	client := Must(Connect("http://b:1/, c:1"))
	defer client.Close()
	same(t, client.nodes.endpoints, "[b:1 c:1]")
}

func TestAWrongSettingIsNamed(t *testing.T) {
	for words, config := range map[string]Config{
		"name a user":      {Endpoints: []string{"u:secret@a:1"}},
		"no endpoint":      {},
		"not HOST:PORT":    {Endpoints: []string{"a:port"}},
		"needs CACertFile": {Endpoints: []string{"https://a:1"}},
		"no certificate":   {Endpoints: []string{"a:1"}, CACertFile: fileWith(t, "text")},
		"CONNECT_TO":       {ConnectTo: map[string]string{"a:1": ""}},
	} {
		says(t, errorOf(config.Connect()), words)
	}
}

func TestAPasswordFileIsReadAsItWasSaved(t *testing.T) {
	for _, content := range []string{"ä\n", "\xef\xbb\xbfä\r\n", "\xff\xfe\xe4\x00\r\x00\n\x00", "\xfe\xff\x00\xe4"} {
		same(t, Must(Config{User: "u", PasswordFile: fileWith(t, content)}.readLogin()), "Basic dTrDpA==")
	}
	for _, content := range []string{"\xe4", "\xef\xbb\xbf\xe4", "a\x00b\x00"} {
		says(t, errorOf(Config{User: "u", PasswordFile: fileWith(t, content)}.readLogin()), "save it as UTF-8")
	}
}

func TestATokenIsReadAgainUnlessItsFileIsEmpty(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := login{config: Config{TokenFile: fileWith(t, "")}}
		for _, step := range [][2]string{{"old\n", "Bearer old"}, {"", "Bearer old"}, {"new", "Bearer new"}} {
			is(t, os.WriteFile(l.config.TokenFile, []byte(step[0]), 0o600), nil)
			time.Sleep(time.Second)
			same(t, Must(l.GetRequestMetadata(t.Context()))["authorization"], step[1])
		}
	})
}
