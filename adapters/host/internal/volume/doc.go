// Package volume injects disk faults into nodes that run as processes. Each node sees its data directory
// through a FUSE file system, which can be slow, stall, return errors or run out of space. It can also
// simulate a power loss by discarding the writes that were not fsynced, which the page cache would
// otherwise keep.
//
// The file systems are served by a separate process ([Main]), so that waiting for them cannot block the
// process that generates the load. [Mount] starts that process.
//
// The model is ext4 with its default options. An fsync of any file also makes all earlier changes to
// directory entries durable, in order, and background writeback makes old changes durable without one.
// docs/hosts.md says when each change becomes durable.
//
// The model differs from ext4 in these ways:
//
//   - Directory changes are never reordered.
//   - During a slow or stalled fsync, every write to its file waits. A real disk may block writes sooner or later.
//   - A file that is rewritten with O_TRUNC keeps its old contents after a power loss, where ext4 may leave it empty.
//   - A torn append leaves no zeros or garbage, and permissions and timestamps always survive.
//   - statfs reports the real disk. During disk-full, deleting frees nothing, and directories, empty files and holes
//     need no space.
//   - Writeback never starts early, a failed fsync never marks pages as clean, and no disk cache ignores fsync.
//   - There are no slow or failed reads, and no corruption while a server runs.
package volume
