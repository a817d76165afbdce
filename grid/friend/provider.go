package friend

import (
	"encoding/json"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/notification"
)

var errProvider = fault.New(fault.PermissionDenied,
	"only a backend may import friends from a provider")

// addImported makes two players friends without a request, unless one has blocked the other.
func addImported(mine, theirs State) (State, State, notifier) {
	if mine == Blocked || mine == blockedByOther {
		return mine, theirs, nil
	}
	return Friend, Friend, notification.FriendJoined
}

// removeSilently ends a friendship or a request without a notification. It keeps blocks.
func removeSilently(mine, theirs State) (State, State, notifier) {
	if mine <= Received {
		return unrelated, unrelated, nil
	}
	return mine, theirs, nil
}

// noteProvider adds the field "provider" to the metadata, if there is room for it.
func (s *side) noteProvider(provider string) {
	fields := map[string]json.RawMessage{}
	_ = json.Unmarshal([]byte(s.metadata), &fields) // the metadata is empty or a valid object
	fields["provider"], _ = json.Marshal(provider)
	if b, err := json.Marshal(fields); err == nil && len(b) <= MetadataBytesMax {
		s.metadata = string(b)
	}
}
