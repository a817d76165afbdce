package grid

// Exposure is a set of APIs that are derived from an operation's declaration. Every operation is
// also available over the binary protocol, and as JSON for backends.
type Exposure uint8

// The derived APIs, with the names that they give to an operation "inventory.grant". Script, Admin
// and Export call the operation with a backend's rights, so its request must name the player.
const (
	// Script adds the function nk.inventory_grant, or nk.inventoryGrant with its TypeScript
	// declaration. Its arguments are the request's fields in order.
	Script Exposure = 1 << iota
	// Admin adds the route /admin/inventory/grant, its console client and the command "throng admin
	// inventory grant". The caller needs Op.Scope, and changes are audited.
	Admin
	// SDK adds the method InventoryGrant to the Go client.
	SDK
	// Export adds the list "inventory" to a player's data export. The request has a field User, and
	// the reply's first field is the list. A paged list also has the []byte fields Cursor and Next.
	// A feature can export one operation.
	Export
	// Function adds the built-in RPC function "throng.inventory.grant" for Nakama's SDKs. Its
	// payload and result are the operation's JSON.
	Function
	// Guest lets a client call the built-in function before it logs in, with the game's API key.
	// The caller's User is then zero.
	Guest
)

// Mutates reports whether the operation has an effect, such as a write or a message to a stream.
func (o *Op) Mutates() bool { return o.Write || o.Changes || o.Relay != 0 }
