import type { CallOptions } from "./operation.ts";

/** A purchase or subscription that its store has confirmed. Times are in RFC 3339. */
export interface Purchase {
  productId: string;
  /** For a subscription, this is the id of its first transaction. */
  transactionId: string;
  purchaseTime: string;
  refundTime?: string;
  /** When a subscription ends. */
  expiryTime?: string;
  /** True if a subscription is running. */
  active: boolean;
  /** True if the server had already stored the purchase. */
  seenBefore: boolean;
  /** True for a test purchase. */
  sandbox: boolean;
}

/** Options for validating a receipt. */
export interface ReceiptOptions extends Pick<CallOptions, "signal"> {
  /** Huawei's signature of the receipt. */
  signature?: string;
  /** Whether the server stores the purchase. The default is true. */
  persist?: boolean;
}

/** The field of the HTTP request that holds each store's receipt. */
const RECEIPT_FIELDS = {
  apple: "receipt",
  google: "purchase",
  huawei: "purchase",
  facebookInstant: "signedRequest",
  samsung: "purchaseId",
};

type Stored = Partial<Purchase> & { originalTransactionId?: string; environment?: number };

const SANDBOX = 1;

const convert = (p: Stored): Purchase => ({
  productId: p.productId ?? "",
  transactionId: p.transactionId ?? p.originalTransactionId ?? "",
  purchaseTime: p.purchaseTime ?? "",
  refundTime: p.refundTime?.startsWith("1970") ? undefined : p.refundTime,
  expiryTime: p.expiryTime,
  active: !!p.active,
  seenBefore: !!p.seenBefore,
  sandbox: p.environment === SANDBOX,
});

/** Validates in-app purchases. These calls use the HTTP API, so they need the apiKey option, and are not retried. */
export class Purchases {
  /** @internal */
  constructor(
    private readonly post: (path: string, body: object, signal?: AbortSignal) => Promise<Record<string, unknown>>,
  ) {}

  /** Has the store confirm a receipt, and returns its purchases. */
  async validate(
    store: keyof typeof RECEIPT_FIELDS,
    receipt: string,
    options: ReceiptOptions = {},
  ): Promise<Purchase[]> {
    const body = { [RECEIPT_FIELDS[store]]: receipt, signature: options.signature, persist: options.persist };
    const reply = await this.post(`iap/purchase/${store.toLowerCase()}`, body, options.signal);
    return ((reply.validatedPurchases ?? []) as Stored[]).map(convert);
  }

  /** Has the store confirm a subscription's receipt. */
  async validateSubscription(
    store: "apple" | "google",
    receipt: string,
    options: ReceiptOptions = {},
  ): Promise<Purchase> {
    const reply = await this.post(`iap/subscription/${store}`, { receipt, persist: options.persist }, options.signal);
    return convert(reply.validatedSubscription as Stored);
  }

  /** Returns all of the player's subscriptions. */
  async subscriptions(options: CallOptions = {}): Promise<Purchase[]> {
    const all: Purchase[] = [];
    let cursor: unknown;
    do {
      const page = await this.post("iap/subscription", { limit: 100, cursor }, options.signal);
      all.push(...((page.validatedSubscriptions ?? []) as Stored[]).map(convert));
      cursor = page.cursor;
    } while (cursor);
    return all;
  }
}
