package release

import (
	"fmt"
	"hash/crc32"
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
	// Every sweep pays for this, and processors compute these two checksums ten times as fast as SHA-256.
	first, second := crc32.NewIEEE(), crc32.New(crc32.MakeTable(crc32.Castagnoli))
	if _, err := io.Copy(io.MultiWriter(first, second), f); err != nil {
		return ""
	}
	return fmt.Sprintf("%08x%08x", first.Sum32(), second.Sum32())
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
