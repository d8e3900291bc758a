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
//   - Syncing a file makes its contents and attributes durable. As on ext4, XFS and Btrfs, the sync also covers the
//     file's creation under its original name and the creation of its parent directories. It does not cover a rename or
//     an unlink of the file.
//   - Syncing a directory makes the operations on its entries durable, as well as its attributes and its own creation.
//   - A durable directory operation makes the earlier operations that it depends on durable. These are the operations
//     on the same names, the creation of the directories involved, the operations that emptied a directory that it
//     removes, and the hard links to a file that it links or removes. Moves of directories to other parents stay in order.
//
// # Crash model
//
// The model follows Pillai et al., "All File Systems Are Not Created Equal: On the Complexity of Crafting
// Crash-Consistent Applications", OSDI 2014. A crash never loses or damages synced data, although an unsynced overwrite,
// truncation or unlink that survives has its usual effect.
//
// Each file's unsynced writes, truncations and attribute changes have one of these outcomes:
//
//   - 40%: all are lost.
//   - 15%: all are kept.
//   - 45%: a random prefix is kept, and the last write is torn at a random byte. If several of the writes overwrite
//     existing bytes, a third of these crashes reorder them instead: a random subset of the overwrites is lost, and the
//     other changes are kept.
//
// Directory operations (create, mkdir, symlink, link, rename, unlink, rmdir) are atomic, including a rename across
// directories. In 40% of crashes all the unsynced ones are lost. Otherwise a random prefix survives, which may be all of
// them. Directory operations are independent of file data, so a rename can survive while the renamed file's unsynced
// contents are lost.
//
// # Limits
//
// A file holds at most 1 GiB, and holes take no memory. An FS keeps a log of every change since it started, so its memory
// grows with the bytes written, even if they were later overwritten or deleted. Permissions are stored but not enforced.
// Owners, the umask, access times, extended attributes, special files and mounts are not modeled.
package simfs
