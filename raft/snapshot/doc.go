// Package snapshot stores a Raft node's snapshots (Raft paper §7). It keeps the newest durable snapshot and the one
// being written.
//
// # Format
//
// A snapshot is one file in the directory of package wal, named after the last index it covers:
//
//	00000000000000000042.snap
//
// Integers are little-endian.
//
//	0      8         12        16      24     32              40       48         52       56
//	+------+---------+---------+-------+------+---------------+--------+----------+--------+- ~ -+- ~ -+
//	| magic| version | config  | index | term | configuration | data   | data CRC | header | con-| data|
//	|      | 1       | CRC     |       |      | bytes         | bytes  |          | CRC    | fig |     |
//	+------+---------+---------+-------+------+---------------+--------+----------+--------+- ~ -+- ~ -+
//
// All checksums are CRC32C. The header CRC covers the preceding 52 bytes.
//
// # Guarantees
//
// A snapshot is written to a .snap.tmp file, synced and renamed, and then the directory is synced. A crash therefore
// never leaves a partial .snap file, and [Open] rejects one as corrupt. Older snapshots are removed once a newer one is
// durable; a crash may undo the removal.
//
// If a write fails, the partial file is removed and the error is reported. The log is unaffected, and the caller may
// try again.
//
// The caller must persist the snapshot's term in the log before saving it, and compact the log only after it is
// durable. This keeps the log and the newest snapshot consistent across crashes.
//
// Writing needs no extra memory beyond the 4 MiB passed to the [wal.FS] between syncs. Reading loads the whole file,
// which the snapshot's data then aliases.
package snapshot
