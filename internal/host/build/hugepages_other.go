//go:build !linux

package build

func cacheInHugePages(string, int) {}
