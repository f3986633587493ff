(ns jepsen.balsa.backup
  "Treats a backup as a read: the backup must contain every write that was acknowledged before the backup began."
  (:require [jepsen.balsa.kv :as kv])
  (:import (io.balsa.storage.backup BackupReader)
           (io.balsa.kv.machine StateRecords)
           (java.io ByteArrayInputStream File)
           (java.nio.charset StandardCharsets)
           (java.util.function BiConsumer)))

(def ^:private timeout-ms
  "The timeout for downloading a backup. The timeout is long because a backup waits for a checkpoint, and checkpoints can be
  slow under faults."
  10000)

(defn- contents
  "Verifies a backup, and returns its contents as a map from key to value."
  [bytes]
  (let [found (atom {})]
    (with-open [reader (BackupReader. (ByteArrayInputStream. bytes))]
      (.replay reader (.toPath (File. "backup"))
               (reify BiConsumer
                 (accept [_ record-key record]
                   (when-let [k (StateRecords/key record-key)]
                     (if record
                       (swap! found assoc (str k)
                              (str (.decode StandardCharsets/UTF_8 (.value (StateRecords/keyValue k record)))))
                       (swap! found dissoc (str k))))))))
    @found))

(defn take!
  "Downloads a backup, and returns its contents as a map from key to value. If the download fails, throws an ex-info with
  :type and :error."
  [server]
  (let [{:keys [status bytes body error]}
        (binding [kv/*timeout-ms* timeout-ms]
          (kv/answer-or-error #(kv/exchange! "GET" (str server "/v1/snapshot") {})))]
    (if (= 200 status)
      (contents bytes)
      (throw (ex-info "no backup" {:type :fail, :error (or error (keyword (:code body)))})))))
