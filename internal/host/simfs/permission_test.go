//go:build linux

package simfs

import (
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
)

// The expected errors are those of path_resolution(7) and of each call's manual page.
func TestEnforcedPermissions(t *testing.T) {
	fs := New("/readonly/sub", "/closed", "/unlisted", "/open")
	open := func(path string, flags int) error {
		_, err := fs.Open(nil, path, flags, 0o444)
		return err
	}
	for _, path := range []string{"/readonly/f", "/closed/f", "/unlisted/f", "/open/f"} {
		require.NoError(t, open(path, syscall.O_CREAT))
	}
	for path, perm := range map[string]uint32{"/readonly": 0o555, "/closed": 0o666, "/unlisted": 0o311} {
		require.NoError(t, fs.Chmod(nil, path, perm))
	}
	require.NoError(t, open("/closed/f", syscall.O_RDWR), "root needs no permission")

	fs.Enforce()
	_, enterClosed := fs.Enter(nil, "/closed")
	for what, err := range map[string]error{
		"write a read-only file":    open("/open/f", syscall.O_WRONLY),
		"truncate a read-only file": open("/open/f", syscall.O_TRUNC),
		"search":                    open("/closed/f", syscall.O_RDONLY),
		"list":                      open("/unlisted", syscall.O_RDONLY),
		"create":                    open("/readonly/new", syscall.O_CREAT),
		"chdir":                     enterClosed,
		"mkdir":                     fs.Mkdir(nil, "/readonly/new", 0o755),
		"link":                      fs.Link(nil, "/open/f", nil, "/readonly/new"),
		"unlink":                    fs.Unlink(nil, "/readonly/f"),
		"rmdir":                     fs.Rmdir(nil, "/readonly/sub"),
		"rename from":               fs.Rename(nil, "/readonly/f", nil, "/open/g"),
		"rename to":                 fs.Rename(nil, "/open/f", nil, "/readonly/g"),
	} {
		require.Equal(t, syscall.EACCES, err, what)
	}

	_, err := fs.Enter(nil, "/unlisted")
	require.NoError(t, err)
	require.NoError(t, open("/unlisted/f", syscall.O_RDONLY))
	require.NoError(t, open("/open/new", syscall.O_CREAT|syscall.O_WRONLY), "a new file's mode applies only to later opens")
	require.NoError(t, fs.Unlink(nil, "/open/f"))
	require.Equal(t, syscall.EEXIST, fs.Mkdir(nil, "/readonly/sub", 0o755))
}
