package bus

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash"
	"io"
	"strings"
)

// A backup begins with a line that names its format. Frames follow: a kind, a length of four bytes, and so many bytes. The last frame
// has the SHA-256 of all bytes before its own content.
const (
	backupName   = "dmonitor backup "
	backupFormat = backupName + "2\n"
	plainFormat  = backupName + "1\n" // up to 1.3, which couldn't restore a sealedEntry
	maxFrame     = 16 << 20
)

// The kinds of frames.
const (
	frameHour   = 'H' // events.Summaries that the log didn't have yet
	frameStream = 'S' // packed: a stream begins
	framePiece  = 'P' // a piece of its snapshot
	frameAbout  = 'A' // BackupInfo
	frameSum    = 'Z'
)

// Errors about the file of a backup.
var (
	ErrNoBackup = errors.New("not a backup of dmonitor")
	ErrDamaged  = errors.New("the backup is damaged or cut off")
)

// IsBackup reports whether a file begins like a backup of any version.
func IsBackup(r io.Reader) bool {
	begin := make([]byte, len(backupName))
	_, err := io.ReadFull(r, begin)
	return err == nil && string(begin) == backupName
}

// frameWriter writes a backup. After an error it writes nothing more, and every call returns that error.
type frameWriter struct {
	out *bufio.Writer
	sum hash.Hash
}

func newFrameWriter(w io.Writer) *frameWriter {
	f := &frameWriter{out: bufio.NewWriter(w), sum: sha256.New()}
	_ = f.raw([]byte(backupFormat)) // The next call returns the error.
	return f
}

func (f *frameWriter) raw(data []byte) error {
	f.sum.Write(data)
	_, err := f.out.Write(data)
	return err
}

func (f *frameWriter) head(kind byte, length int) error {
	if length > maxFrame {
		return fmt.Errorf("a part of the backup has %d bytes, at most %d are allowed", length, maxFrame)
	}
	return f.raw(binary.BigEndian.AppendUint32([]byte{kind}, uint32(length))) //nolint:gosec // at most maxFrame
}

func (f *frameWriter) frame(kind byte, data []byte) error {
	if err := f.head(kind, len(data)); err != nil {
		return err
	}
	return f.raw(data)
}

func (f *frameWriter) json(kind byte, v any) error {
	data, err := json.Marshal(v)
	if err != nil {
		return err
	}
	return f.frame(kind, data)
}

func (f *frameWriter) end() error {
	_ = f.head(frameSum, sha256.Size) // Flush returns the error.
	_ = f.raw(f.sum.Sum(nil))
	return f.out.Flush()
}

// readFrames passes each frame to handle. Only its end shows whether a backup is whole, so read it once before you act on it.
func readFrames(file io.Reader, handle func(kind byte, data []byte) error) error {
	sum, in := sha256.New(), bufio.NewReader(file)
	read := func(n int) ([]byte, error) {
		data, err := io.ReadAll(io.TeeReader(io.LimitReader(in, int64(n)), sum))
		if err == nil && len(data) < n {
			err = fmt.Errorf("%w: it ends too early", ErrDamaged)
		}
		return data, err
	}
	switch format, err := read(len(backupFormat)); {
	case !strings.HasPrefix(string(format), backupName) && (err == nil || errors.Is(err, ErrDamaged)):
		return ErrNoBackup
	case err != nil:
		return err
	case string(format) != backupFormat && string(format) != plainFormat:
		return fmt.Errorf("%w, or a newer version of dmonitor wrote it", ErrDamaged)
	}
	for {
		head, err := read(5)
		if err != nil {
			return err
		}
		length, want := binary.BigEndian.Uint32(head[1:]), sum.Sum(nil)
		if length > maxFrame {
			return fmt.Errorf("%w: a part is too long", ErrDamaged)
		}
		data, err := read(int(length))
		if err != nil {
			return err
		}
		if head[0] == frameSum {
			if _, err := in.ReadByte(); !errors.Is(err, io.EOF) || !bytes.Equal(data, want) {
				return fmt.Errorf("%w: its checksum is wrong", ErrDamaged)
			}
			return nil
		}
		if err := handle(head[0], data); err != nil {
			return err
		}
	}
}
