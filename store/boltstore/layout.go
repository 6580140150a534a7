package boltstore

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"runtime"

	"go.etcd.io/bbolt"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// The file is a bbolt file with three buckets. In each, bbolt stores a number for us, which it
// calls the sequence.
//
//   - records: key → record; the sequence is the newest revision.
//   - changes: revision → entry, one for each transaction, without a gap; the sequence is
//     the newest revision whose entry was dropped.
//   - meta: "format" → "1"; the sequence is the seal, which is computed from the checksums
//     of all records and the number of bbolt's last transaction.
//
// A record consists of its checksum (4 bytes), revision (8) and value; an entry of its checksum
// (4) and its changes. Numbers are big endian. With the seal, [Open] detects if a record was
// lost, replaced by an old one or altered, and if the whole file has an older state. Tools that
// rewrite bbolt files break the seal.
const (
	recordsName = "records"
	changesName = "changes"
	metaName    = "meta"
	formatKey   = "format"
	format      = "1"

	checksumBytes = 4
	recordHeader  = checksumBytes + 8

	// fileMode: the records may be secret.
	fileMode = 0o600
)

// sealed computes the seal from the sum of the checksums and the number of a transaction of bbolt.
func sealed(sum, txid uint64) uint64 { return sum + txid*0x9E3779B97F4A7C15 }

// unsealed returns the sum of the checksums in a seal.
func unsealed(seal, txid uint64) uint64 { return seal - sealed(0, txid) }

// castagnoli is a fast checksum: common processors have an instruction for it.
var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// checksum covers the key as well, so that the data of another key is detected.
func checksum(key, data []byte) uint32 {
	return crc32.Update(crc32.Checksum(key, castagnoli), castagnoli, data)
}

// buckets are the open buckets of a transaction. Only a writer has meta.
type buckets struct{ records, changes, meta *bbolt.Bucket }

func open(tx *bbolt.Tx) (buckets, error) {
	b := buckets{records: tx.Bucket([]byte(recordsName)), changes: tx.Bucket([]byte(changesName))}
	if tx.Writable() {
		b.meta = tx.Bucket([]byte(metaName))
	}
	if b.records == nil || b.changes == nil || tx.Writable() && b.meta == nil {
		return b, fmt.Errorf("%w: buckets are missing", ErrFormat)
	}
	return b, nil
}

// record is a stored record; value shares memory with the file or buffer that it was read from.
type record struct {
	sum      uint32
	revision kv.Revision
	value    []byte
}

// decodeRecord reads a value of the records bucket. For nil it returns the zero record, which
// means that the record is absent.
func decodeRecord(key, raw []byte) (record, error) {
	if raw == nil {
		return record{}, nil
	}
	if len(raw) < recordHeader {
		return record{}, fmt.Errorf("%w: record %q has %d bytes", ErrCorrupt, key, len(raw))
	}
	r := record{
		sum: binary.BigEndian.Uint32(raw), value: raw[recordHeader:],
		revision: kv.Revision(binary.BigEndian.Uint64(raw[checksumBytes:])),
	}
	if r.sum != checksum(key, raw[checksumBytes:]) || r.revision == 0 {
		return record{}, fmt.Errorf("%w: record %q does not match its checksum", ErrCorrupt, key)
	}
	return r, nil
}

// encodeRecord returns a record as it is stored, and its checksum.
func encodeRecord(key []byte, rev kv.Revision, value []byte) ([]byte, uint32) {
	raw := make([]byte, recordHeader, recordHeader+len(value))
	binary.BigEndian.PutUint64(raw[checksumBytes:], uint64(rev))
	raw = append(raw, value...)
	sum := checksum(key, raw[checksumBytes:])
	binary.BigEndian.PutUint32(raw, sum)
	return raw, sum
}

// create makes an empty store at path. The file appears only when it is complete. If another
// process creates it at the same time, that file is kept.
func create(path string) (err error) {
	dir := filepath.Dir(path)
	f, err := os.CreateTemp(dir, filepath.Base(path)+".new-*")
	if err != nil {
		return err
	}
	name := f.Name()
	defer func() { err = errors.Join(err, os.Remove(name)) }()
	if err := f.Close(); err != nil {
		return err
	}
	if err := initialize(name); err != nil {
		return err
	}
	// Unlike a rename, a link never replaces an existing file.
	if err := os.Link(name, path); err != nil && !errors.Is(err, os.ErrExist) {
		return err
	}
	return syncDir(dir)
}

func initialize(path string) (err error) {
	db, err := bbolt.Open(path, fileMode, nil)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	return db.Update(func(tx *bbolt.Tx) error {
		for _, name := range []string{recordsName, changesName, metaName} {
			b, err := tx.CreateBucket([]byte(name))
			if err != nil {
				return err
			}
			if name == metaName {
				err = errors.Join(b.Put([]byte(formatKey), []byte(format)), b.SetSequence(sealed(0, uint64(tx.ID()))))
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
}

// syncDir makes the name of a new file durable.
func syncDir(dir string) (err error) {
	if runtime.GOOS == "windows" {
		return nil // Windows can't sync directories, and needs no sync
	}
	d, err := os.Open(dir)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, d.Close()) }()
	return d.Sync()
}
