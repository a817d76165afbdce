class_name ThrongPurchases
extends RefCounted
## Validates in-app purchases. These calls need the setting throng/api_key, and are not retried.

enum Store { APPLE, GOOGLE, HUAWEI, FACEBOOK_INSTANT, SAMSUNG }

# The field of the HTTP request that holds each store's receipt.
const _RECEIPT_FIELDS: PackedStringArray = [
	"receipt", "purchase", "purchase", "signed_request", "purchase_id"
]
const _SANDBOX := 1

var _post: Callable


## A purchase or subscription that its store has confirmed. Times are in RFC 3339, or empty.
class Purchase:
	var product_id: String
	## For a subscription, this is the id of its first transaction.
	var transaction_id: String
	var purchase_time: String
	var refund_time: String
	## When a subscription ends.
	var expiry_time: String
	## True if a subscription is running.
	var active: bool
	## True if the server had already stored the purchase.
	var seen_before: bool
	## True for a test purchase.
	var sandbox: bool

	func _init(fields: Dictionary) -> void:
		product_id = fields.get("product_id", "")
		transaction_id = fields.get("transaction_id", fields.get("original_transaction_id", ""))
		purchase_time = fields.get("purchase_time", "")
		refund_time = fields.get("refund_time", "")
		if refund_time.begins_with("1970"):
			refund_time = ""
		expiry_time = fields.get("expiry_time", "")
		active = fields.get("active", false)
		seen_before = fields.get("seen_before", false)
		sandbox = is_same(fields.get("environment"), _SANDBOX)


class List:
	extends ThrongResult
	var purchases: Array[Purchase] = []

	func _add(reply: ThrongValue, key: String) -> List:
		error = reply.error
		if not error:
			var body: Dictionary = reply.value
			var found: Variant = body.get(key, [])
			for fields: Dictionary in found if found is Array else [found]:
				purchases.append(Purchase.new(fields))
		return self


func _init(post: Callable) -> void:
	_post = post


## Has the store confirm a receipt, and returns its purchases. Only Huawei has a signature.
func validate(
	store: Store, receipt: String, signature := "", persist := true, cancel: ThrongCancel = null
) -> List:
	var body := {_RECEIPT_FIELDS[store]: receipt, "persist": persist}
	if signature:
		body["signature"] = signature
	var reply: ThrongValue = await _post.call("iap/purchase/" + _name_of(store), body, cancel)
	return List.new()._add(reply, "validated_purchases")


## Has Apple or Google confirm a subscription's receipt.
func validate_subscription(
	store: Store, receipt: String, persist := true, cancel: ThrongCancel = null
) -> List:
	var body := {"receipt": receipt, "persist": persist}
	var reply: ThrongValue = await _post.call("iap/subscription/" + _name_of(store), body, cancel)
	return List.new()._add(reply, "validated_subscription")


## Returns all of the player's subscriptions.
func subscriptions(cancel: ThrongCancel = null) -> List:
	var all := List.new()
	var body := {"limit": 100}
	while body.get("cursor", true):
		var reply: ThrongValue = await _post.call("iap/subscription", body, cancel)
		if all._add(reply, "validated_subscriptions").error:
			break
		var page: Dictionary = reply.value
		body["cursor"] = page.get("cursor", "")
	return all


static func _name_of(store: Store) -> String:
	return str(Store.find_key(store)).to_lower().replace("_", "")
