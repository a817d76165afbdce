package notification

import (
	"encoding/binary"
	"encoding/json"

	"github.com/thronggrid/throng/grid"
)

// The codes of built-in notifications are negative. They match Nakama's, because clients check
// them.
const (
	CodeChat          = -1 // somebody wants to chat
	CodeFriendRequest = -2 // a friend request was received
	CodeFriendAccept  = -3 // a friend request was accepted
	CodeGroupAdd      = -4 // the user was added to a group
	CodeGroupRequest  = -5 // somebody wants to join the user's group
	CodeFriendJoined  = -6 // a friend has joined the game
	CodeOtherSocket   = -7 // another connection has replaced this one
	CodeBanned        = -8 // the user was banned
	CodeFriendRemove  = -9 // a friend has removed the user
)

// These codes do not exist in Nakama. They start at -100 to stay clear of Nakama's codes.
const (
	CodeYourTurn    = -100 // it is the user's turn in a turn-based match
	CodeMatchEnded  = -101 // a turn-based match has ended
	CodeMaintenance = -102 // the game will close, or will stay open after all
)

// Turn returns the "your turn" and "match ended" notifications for a turn-based match. name is the
// match id in the form that clients use.
func Turn(match grid.ID, name, game string, turn uint64) (yours, ended *Notification) {
	content := struct {
		Match string `json:"match_id"`
		Game  string `json:"game"`
		Turn  uint64 `json:"turn"`
	}{name, game, turn}
	return action(grid.ID{}, CodeYourTurn, match, "It is your turn", content),
		action(grid.ID{}, CodeMatchEnded, match, "A match has ended", content)
}

// Chat returns the notification for a chat request.
func Chat(who grid.ID, name string) *Notification {
	return from(who, name, CodeChat, name+" wants to chat")
}

// FriendRequest returns the notification for a friend request.
func FriendRequest(who grid.ID, name string) *Notification {
	return from(who, name, CodeFriendRequest, name+" wants to add you as a friend")
}

// FriendAccept returns the notification for an accepted friend request.
func FriendAccept(who grid.ID, name string) *Notification {
	return from(who, name, CodeFriendAccept, name+" accepted your friend request")
}

// FriendJoined returns the notification for a friendship that was imported from a social provider.
func FriendJoined(who grid.ID, name string) *Notification {
	return from(who, name, CodeFriendJoined, "Your friend has just joined the game")
}

// FriendRemove returns the notification for an ended friendship.
func FriendRemove(who grid.ID, name string) *Notification {
	return from(who, name, CodeFriendRemove, name+" removed you as a friend")
}

func from(who grid.ID, name string, code int, subject string) *Notification {
	return action(who, code, grid.ID{}, subject, struct {
		Username string `json:"username"`
	}{name})
}

// GroupAdd returns the notification for a user who was added to the named group.
func GroupAdd(by, group grid.ID, name string) *Notification {
	return action(by, CodeGroupAdd, group, "You've been added to group "+name, struct {
		Group string `json:"group_id"`
		Name  string `json:"name"`
	}{group.String(), name})
}

// GroupRequest returns the notification that the named user wants to join a group.
func GroupRequest(who, group grid.ID, name string) *Notification {
	return action(who, CodeGroupRequest, group, "User "+name+" wants to join your group", struct {
		Group    string `json:"group_id"`
		Username string `json:"username"`
	}{group.String(), name})
}

// OtherSocket returns the notification for a connection that is closed because the user opened
// another.
func OtherSocket() *Notification {
	return &Notification{Subject: "single_socket", Content: "{}", Code: CodeOtherSocket}
}

// Banned returns the notification for a banned user.
func Banned() *Notification {
	return &Notification{Subject: "banned", Content: "{}", Code: CodeBanned}
}

// action builds a notification for a player's action. The id is derived from the sender, the code
// and the group or match concerned. The notification therefore replaces an earlier one for the same
// action, and can be withdrawn.
func action(by grid.ID, code int, about grid.ID, subject string, content any) *Notification {
	text, _ := json.Marshal(content) // cannot fail for these structs
	of := binary.BigEndian.AppendUint64(about[:], uint64(code))
	return &Notification{ID: grid.DeriveID(by, string(of)), Subject: subject,
		Content: string(text), Code: code, Sender: by, Persistent: true}
}
