package bus

import (
	"bytes"
	"testing"
)

// Whatever is accepted as a backup is, byte for byte, what the writer makes of its frames.
func FuzzBackupFile(f *testing.F) {
	var seed bytes.Buffer
	w := newFrameWriter(&seed)
	_, _, _ = w.json(frameAbout, BackupInfo{}), w.frame(framePiece, []byte("piece")), w.end()
	f.Add(seed.Bytes())
	f.Add([]byte(backupFormat + "P\xff\xff\xff\xff"))
	f.Fuzz(func(t *testing.T, file []byte) {
		var again bytes.Buffer
		w := newFrameWriter(&again)
		if bytes.HasPrefix(file, []byte(plainFormat)) || readFrames(bytes.NewReader(file), w.frame) != nil {
			return
		}
		if err := w.end(); err != nil || !bytes.Equal(again.Bytes(), file) {
			t.Errorf("accepted %q, which is written as %q, %v", file, again.Bytes(), err)
		}
	})
}
