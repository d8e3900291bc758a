package release

import (
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"regexp"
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
	id, err := identify(f)
	if err != nil {
		return ""
	}
	return id
})

// headBytes is the size of the part of an executable in which Go's linker puts the build ID.
const headBytes = 32 << 10

// goBuildID matches the four hashes of a build ID. They cover everything that the executable was built from.
const goBuildID = `[\w-]{20}/[\w-]{20}/[\w-]{20}/[\w-]{20}`

// identify hashes an executable. Every sweep pays for this, so it stops after the build ID, unless the linker was told to
// leave that out.
func identify(executable io.Reader) (string, error) {
	head, err := io.ReadAll(io.LimitReader(executable, headBytes))
	if err != nil {
		return "", err
	}
	hash := sha256.New()
	hash.Write(head)
	if !regexp.MustCompile(goBuildID).Match(head) {
		if _, err := io.Copy(hash, executable); err != nil {
			return "", err
		}
	}
	return fmt.Sprintf("%.8x", hash.Sum(nil)), nil
}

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
