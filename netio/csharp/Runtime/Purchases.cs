#nullable enable
using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;

namespace Throng
{
    public enum Store { Apple, Google, Huawei, FacebookInstant, Samsung }

    /// <summary>A purchase or subscription that its store has confirmed.</summary>
    public sealed class Purchase
    {
        private readonly Json _json;

        internal Purchase(Json json) => _json = json;

        public string ProductId => _json["product_id"].Text ?? "";
        /// <summary>For a subscription, this is the id of its first transaction.</summary>
        public string TransactionId => _json["transaction_id"].Text ?? _json["original_transaction_id"].Text ?? "";
        public DateTimeOffset? PurchaseTime => Time("purchase_time");
        public DateTimeOffset? RefundTime => Time("refund_time");
        /// <summary>When a subscription ends.</summary>
        public DateTimeOffset? ExpiryTime => Time("expiry_time");
        /// <summary>True if a subscription is running.</summary>
        public bool Active => _json["active"].Text == "true";
        /// <summary>True if the server had already stored the purchase.</summary>
        public bool SeenBefore => _json["seen_before"].Text == "true";
        /// <summary>True for a test purchase.</summary>
        public bool Sandbox => _json["environment"].Text == "1";

        private DateTimeOffset? Time(string name) =>
            DateTimeOffset.TryParse(_json[name].Text, CultureInfo.InvariantCulture, DateTimeStyles.None, out var time)
            && time.Year > 1970 ? time : null;
    }

    /// <summary>
    /// Validates in-app purchases. These calls use the HTTP API, so they need the ApiKey option, and are not retried.
    /// </summary>
    public sealed class Purchases
    {
        private readonly Credentials _http;

        internal Purchases(Credentials http) => _http = http;

        private Task<Json> Post(string path, Store store, string field, string receipt, string? signature, bool persist,
            CancellationToken cancel) =>
            _http.Call($"iap/{path}/{store.ToString().ToLowerInvariant()}",
                Json.Object((field, Json.Quote(receipt)), ("signature", Json.Quote(signature)),
                    ("persist", persist ? null : "false")), cancel);

        /// <summary>
        /// Has the store confirm a receipt, and returns its purchases. Only Huawei's receipts have a signature.
        /// </summary>
        public async Task<Purchase[]> ValidateAsync(Store store, string receipt, string? signature = null,
            bool persist = true, CancellationToken cancel = default)
        {
            var field = store switch
            {
                Store.Apple => "receipt",
                Store.FacebookInstant => "signed_request",
                Store.Samsung => "purchase_id",
                _ => "purchase",
            };
            var reply = await Post("purchase", store, field, receipt, signature, persist, cancel).ConfigureAwait(false);
            return reply["validated_purchases"].Items.Select(json => new Purchase(json)).ToArray();
        }

        /// <summary>Has Apple or Google confirm a subscription's receipt.</summary>
        public async Task<Purchase> ValidateSubscriptionAsync(Store store, string receipt, bool persist = true,
            CancellationToken cancel = default)
        {
            var post = Post("subscription", store, "receipt", receipt, null, persist, cancel);
            return new((await post.ConfigureAwait(false))["validated_subscription"]);
        }

        /// <summary>Returns all of the player's subscriptions.</summary>
        public async Task<Purchase[]> SubscriptionsAsync(CancellationToken cancel = default)
        {
            var (all, cursor) = (new List<Json>(), default(string));
            do
            {
                var page = await _http.Call("iap/subscription",
                    Json.Object(("limit", "100"), ("cursor", Json.Quote(cursor))), cancel).ConfigureAwait(false);
                all.AddRange(page["validated_subscriptions"].Items);
                cursor = page["cursor"].Text;
            } while (cursor != null);
            return all.Select(json => new Purchase(json)).ToArray();
        }
    }
}
