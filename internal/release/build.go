package release

import (
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"sync"
)

// Build identifies the running executable, and so the simulator and the protocols that are compiled into it. It returns "" if
// the executable cannot be read, as in a browser.
func Build() string { return build() }

var build = sync.OnceValue(func() string {
	f, err := openExecutable()
	if err != nil {
		return ""
	}
	defer f.Close()
	hash := sha256.New()
	if _, err := io.Copy(hash, f); err != nil {
		return ""
	}
	return fmt.Sprintf("%x", hash.Sum(nil)[:8])
})

func openExecutable() (*os.File, error) {
	// On Linux, this is the running file even if a rebuild has replaced it during a long hunt.
	if f, err := os.Open("/proc/self/exe"); err == nil {
		return f, nil
	}
	name, err := os.Executable()
	if err != nil {
		return nil, err
	}
	return os.Open(name)
}
