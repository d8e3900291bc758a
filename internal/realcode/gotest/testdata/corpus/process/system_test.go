package process

import (
	"errors"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"
)

func TestOnlyRootWritesReadOnlyFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "read-only")
	if err := os.WriteFile(path, nil, 0o444); err != nil {
		t.Fatal(err)
	}
	err := os.WriteFile(path, []byte("changed"), 0o444)
	if refused := errors.Is(err, fs.ErrPermission); refused != (os.Geteuid() != 0) {
		t.Errorf("user %d gets the error %v", os.Geteuid(), err)
	}
}

func TestLoopbackAddressHasName(t *testing.T) {
	if names, err := net.LookupAddr("127.0.0.1"); err != nil || len(names) == 0 {
		t.Errorf("the names are %q, and the error is %v", names, err)
	}
}

// Programs learn their own address from a connected UDP socket, and test timeouts with an address that does not respond.
func TestDefaultRouteLeadsNowhere(t *testing.T) {
	if name, _ := os.Hostname(); name != "lightcone" {
		t.Skip("a real machine need not have a default route")
	}
	conn, err := net.Dial("udp", "192.0.2.1:9")
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if own := conn.LocalAddr().(*net.UDPAddr).IP; !own.IsPrivate() {
		t.Errorf("the source address is %v, want a private one", own)
	}

	_, err = net.DialTimeout("tcp", "192.0.2.1:9", time.Second)
	if !os.IsTimeout(err) {
		t.Errorf("connecting returns %v, want a timeout", err)
	}
}
