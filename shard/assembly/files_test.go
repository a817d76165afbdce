package assembly

import (
	"errors"
	"reflect"
	"testing"

	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/grid/core/segment"
	"github.com/thronggrid/throng/shard"
)

func FuzzOffer(f *testing.F) {
	files := []segment.Info{{Name: segment.Name{1}, Size: 2, Made: 3}}
	f.Add(appendOffer(nil, &shard.FileOffer{ID: 1, From: 2, To: 3, Grant: 4, Sources: []uint32{5},
		Slots: []shard.SlotFiles{{Slot: 6, Epoch: 7, Files: files}}}))
	f.Add(appendFileStatus(nil, &shard.FileStatus{Known: true, Left: 1, Err: errors.New("failed"), ErrSlot: 2}))
	f.Add(appendFileStatus(nil, &shard.FileStatus{Err: &disk.NoRoomError{Free: 1, Needed: 2}}))
	f.Fuzz(func(t *testing.T, b []byte) {
		if offer, err := decodeOffer(b); err == nil {
			again, err := decodeOffer(appendOffer(nil, &offer))
			if err != nil || !reflect.DeepEqual(offer, again) {
				t.Errorf("%+v becomes %+v: %v", offer, again, err)
			}
		}
		if status, err := decodeFileStatus(b); err == nil {
			again, err := decodeFileStatus(appendFileStatus(nil, &status))
			if err != nil || !reflect.DeepEqual(status, again) {
				t.Errorf("%+v becomes %+v: %v", status, again, err)
			}
		}
	})
}
