package notification

import (
	"encoding/binary"
	"encoding/json"

	"github.com/google/uuid"

	"github.com/thronggrid/throng/grid"
)

// The codes of what the server tells by itself, as in Nakama, whose clients look at them. They are
// below zero.
const (
	CodeChat          = -1 // somebody wants to chat
	CodeFriendRequest = -2 // somebody wants to be a friend
	CodeFriendAccept  = -3 // somebody has become one
	CodeGroupAdd      = -4 // the user is in a group now
	CodeGroupRequest  = -5 // somebody wants to be in the user's group
	CodeFriendJoined  = -6 // a friend has come to the game
	CodeOtherSocket   = -7 // the user has connected elsewhere, who may do so once at a time
	CodeBanned        = -8 // the user may not play any more
	CodeFriendRemove  = -9 // somebody is no friend any more
)

// The codes of what Nakama does not tell, at a distance from its own.
const (
	CodeYourTurn   = -100 // in a turn-based match
	CodeMatchEnded = -101 // such a match has ended
)

// Turn returns what the players of a turn-based match are told, which their clients call by a name.
func Turn(match grid.ID, name, game string, turn uint64) (yours, ended *Notification) {
	content := struct {
		Match string `json:"match_id"`
		Game  string `json:"game"`
		Turn  uint64 `json:"turn"`
	}{name, game, turn}
	return caused(grid.ID{}, CodeYourTurn, match, "It is your turn", content),
		caused(grid.ID{}, CodeMatchEnded, match, "A match has ended", content)
}

// Chat tells that a user wants to chat.
func Chat(who grid.ID, name string) *Notification {
	return from(who, name, CodeChat, name+" wants to chat")
}

// FriendRequest tells that a user wants to be a friend.
func FriendRequest(who grid.ID, name string) *Notification {
	return from(who, name, CodeFriendRequest, name+" wants to add you as a friend")
}

// FriendAccept tells that a user has become a friend.
func FriendAccept(who grid.ID, name string) *Notification {
	return from(who, name, CodeFriendAccept, name+" accepted your friend request")
}

// FriendRemove tells that a user is no friend any more.
func FriendRemove(who grid.ID, name string) *Notification {
	return from(who, name, CodeFriendRemove, name+" removed you as a friend")
}

func from(who grid.ID, name string, code int, subject string) *Notification {
	return caused(who, code, grid.ID{}, subject, struct {
		Username string `json:"username"`
	}{name})
}

// GroupAdd tells that a user, who was let in by another, is in a group now.
func GroupAdd(by, group grid.ID, name string) *Notification {
	return caused(by, CodeGroupAdd, group, "You've been added to group "+name, struct {
		Group string `json:"group_id"`
		Name  string `json:"name"`
	}{group.String(), name})
}

// GroupRequest tells that a user of a name wants to be in a group.
func GroupRequest(who, group grid.ID, name string) *Notification {
	return caused(who, CodeGroupRequest, group, "User "+name+" wants to join your group", struct {
		Group    string `json:"group_id"`
		Username string `json:"username"`
	}{group.String(), name})
}

// OtherSocket tells a connection that it ends, because the user has another one.
func OtherSocket() *Notification {
	return &Notification{Subject: "single_socket", Content: "{}", Code: CodeOtherSocket}
}

// Banned tells that the user may not play any more.
func Banned() *Notification {
	return &Notification{Subject: "banned", Content: "{}", Code: CodeBanned}
}

// caused returns what a player causes for others, about a group or about nothing else. Its id is
// the same each time: so it takes the place of the last one, and can be taken back.
func caused(by grid.ID, code int, about grid.ID, subject string, content any) *Notification {
	text, _ := json.Marshal(content) // structs of texts, which are always encoded
	of := binary.BigEndian.AppendUint64(about[:], uint64(code))
	return &Notification{ID: grid.ID(uuid.NewSHA1(uuid.UUID(by), of)), Subject: subject,
		Content: string(text), Code: code, Sender: by, Persistent: true}
}
