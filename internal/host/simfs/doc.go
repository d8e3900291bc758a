// Package simfs is the in-memory file system of one simulated node, with Linux semantics and a crash model.
//
// The methods of FS and File correspond to system calls, and fail with the syscall.Errno that Linux returns. The package
// is deterministic and not safe for concurrent use. It compiles everywhere, but is used only on Linux.
//
// # Durability
//
// A sync returns an Image, which is the durable state of the whole file system once that sync completes. The caller
// writes the images to a simulated disk in order. At a restart it passes the image that survived to FS.Crash, which
// returns the file system that the node finds.
//
// The file system logs each change with the earlier changes that it depends on. A sync covers the changes to one inode,
// their dependencies, and whatever else the [Model] adds. A directory operation depends on the operations on the same
// names, the operations that emptied a directory that it removes, and the hard links to a file that it links or removes.
// Moves of directories to other parents stay in order.
//
// # Crash model
//
// The models follow Pillai et al., "All File Systems Are Not Created Equal: On the Complexity of Crafting
// Crash-Consistent Applications", OSDI 2014. docs/reference/simulated-linux.md describes them. In all of them, sectors and
// directory operations are atomic. A crash never loses or damages synced data, although an unsynced overwrite,
// truncation or unlink that survives has its usual effect.
//
// # Memory
//
// The caller reports durable images to FS.Settle, and syncs what FS.WriteBack returns. The log then stays in proportion
// to the live data, and so does the time of a restart.
//
// # Limits
//
// A file holds at most 16 TiB, and holes take no memory. Permissions are stored but not enforced.
// Owners, access times, extended attributes and mounts are not modeled.
package simfs
