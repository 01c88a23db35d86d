// Package spool stores request bodies until they are complete, within fixed bounds.
//
// A [Body] is filled once and then read once. Its first MiB stays in memory while the [Spool]'s budget lasts, and the
// rest goes to a temporary file that the system deletes even after a crash. Each body also has one page of memory that
// no budget counts, so a body of up to [PageSize] is never refused. The caller must limit the number of bodies.
//
// A Spool limits three resources:
//
//   - memory, to 32 MiB
//   - disk space, to half of what would be free without the files, because a store may be on the same volume
//   - open files, to the number that the caller provides
//
// Each body has an [Owner], which can take three quarters of what the other owners leave of each resource. Only bytes
// that have arrived count. If declared lengths were reserved, a client could use up its owner's share without sending
// anything.
//
// If there are several upstreams, one that hangs must not block the others. So an owner's complete bodies count only
// against its share for their upstream, and an upstream gets no more once it holds seven times the amount that is free.
package spool
