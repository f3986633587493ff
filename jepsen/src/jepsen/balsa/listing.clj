(ns jepsen.balsa.listing
  "The listing workload: the bank workload, with the Java client's complete listings as its reads. Each listing needs many
  pages, between which transfers change the accounts, and create and delete them. History is off."
  (:require [jepsen.balsa.bank :as bank]
            [jepsen.balsa.checker :as checker]
            [jepsen.balsa.client :as client]
            [jepsen.balsa.java-client :as java-client]
            [jepsen.balsa.kv :as kv]
            [jepsen.balsa.random :as random]
            [jepsen.balsa.revisions :as revisions]))

(def ^:private accounts (mapv #(str "bank/" %) (range 40)))
(def ^:private page-size 4)

(defn- close-account!
  "Moves the balance of an account that has no debt to another one, and deletes its key. Returns :ok or the reason why not."
  [server {:keys [from to]}]
  (let [{:keys [found mod-revision]} (kv/get server from)
        balance (some-> found parse-long)]
    (cond
      (or (nil? balance) (neg? balance)) :not-enough-money
      (:succeeded (kv/txn! server {:if [{:key from, :modRevision mod-revision}]
                                   :then [{:delete {:key from}} {:incr {:key to, :by balance}}]}))
      :ok
      :else :others-were-faster)))

(defrecord ListingClient [scan? server]
  client/Client
  (open! [client test node]
    (assoc client :server (client/server test node)))

  (invoke! [_ _test {:keys [f value] :as op}]
    (case f
      :transfer (bank/completed op (bank/transfer! server value))
      :close (bank/completed op (close-account! server value))
      :read (bank/seen op (kv/listing server {:prefix "bank/", :limit page-size, :scan? scan?})))))

(defn- generator
  "Generates transfers, closings of accounts, and listings."
  [_test _ctx]
  (let [[from to] (random/shuffled accounts)]
    (case (int (random/below 6))
      0 {:f :read, :value nil}
      1 {:f :close, :value {:from from, :to to}}
      {:f :transfer, :value {:from from, :to to, :amount (random/between 1 20)}})))

(defn workload
  "Returns the workload. With :scan?, it joins the pages without bringing them to one revision, which must be invalid."
  [{:keys [nodes scan?]}]
  (java-client/unshared
   {:client (->ListingClient scan? nil)
    :generator generator
    :checker (checker/compose {:bank bank/check-bank, :revisions revisions/checker})
    :early-checker bank/check-bank
    :final-generator (for [_ nodes] {:f :read, :value nil})}))
