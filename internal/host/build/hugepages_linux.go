package build

import (
	"os"
	"syscall"
)

// cacheInHugePages asks Linux to keep a binary in huge pages of the page cache. The many processes that run it then have
// fewer page faults and TLB misses. Not every kernel and file system can do that, so errors are ignored.
func cacheInHugePages(binary string, size int) {
	const collapse = 25 // MADV_COLLAPSE
	f, err := os.Open(binary)
	if err != nil {
		return
	}
	defer f.Close()
	mapped, err := syscall.Mmap(int(f.Fd()), 0, size, syscall.PROT_READ|syscall.PROT_EXEC, syscall.MAP_PRIVATE)
	if err != nil {
		return
	}
	defer syscall.Munmap(mapped)
	syscall.Madvise(mapped, collapse)
}
