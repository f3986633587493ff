(ns jepsen.balsa.library.faults
  "Wraps the Jepsen library's nemeses, and records the leader changes and affected nodes that jepsen.balsa.evidence needs."
  (:require [jepsen [control :as c] [db :as db] [generator :as gen] [nemesis :as nemesis]]
            [jepsen.balsa.db :as cluster]
            [jepsen.balsa.library.servers :as servers]
            [jepsen.nemesis.combined :as combined]))

(def supported
  "The values of --faults."
  #{:kill :pause :partition})

(def ^:private peace
  "A nemesis package that runs after all faults: it starts any server that has crashed, and waits until all are ready for
  the final reads."
  {:nemesis (reify
              nemesis/Nemesis
              (setup! [this _] this)
              (invoke! [_ {:keys [urls] :as test} op]
                (c/on-nodes test (partial db/start! (:db test)))
                (run! servers/await-ready! (vals urls))
                op)
              (teardown! [_ _])
              nemesis/Reflection
              (fs [_] #{:await-ready}))
   :final-generator {:type :info, :f :await-ready}})

(def ^:private leaders
  "A nemesis package that records the leader and its term about once a second."
  {:nemesis (reify
              nemesis/Nemesis
              (setup! [this _] this)
              (invoke! [_ test op]
                (let [{:keys [node term]} (cluster/leader-status test)]
                  (assoc op :value node :leader-term term)))
              (teardown! [_ _])
              nemesis/Reflection
              (fs [_] #{:leader}))
   :generator (gen/delay 1 (gen/repeat {:type :info, :f :leader}))
   :perf #{{:name "leader", :fs #{:leader}, :hidden? true}}})

(defn- with-proof
  "Adds :fault and :proof (the affected nodes) to a completed nemesis operation that starts a fault. Returns other operations
  unchanged."
  [{:keys [f value] :as op}]
  (case f
    (:kill :pause) (assoc op :fault f :proof (filterv value (keys value)))
    :start-partition (assoc op :fault :partition :proof (vec (distinct (mapcat val (second value)))))
    op))

(defrecord Confirming [wrapped]
  nemesis/Nemesis
  (setup! [this test] (update this :wrapped nemesis/setup! test))
  (invoke! [_ test op] (with-proof (nemesis/invoke! wrapped test op)))
  (teardown! [_ test] (nemesis/teardown! wrapped test)))

(defn package
  "Returns the nemesis package for the requested faults. The package omits the library's :minority-third target, which
  selects no node in a three-node cluster. It includes the ring partition only if there are at least five nodes."
  [database {:keys [faults interval nodes]}]
  (let [processes {:targets [:one :primaries :primaries :majority :all]}
        options {:db database, :faults (set faults), :interval interval, :kill processes, :pause processes
                 :partition {:targets (cond-> [:one :primaries :primaries :majority]
                                        (<= 5 (count nodes)) (conj :majorities-ring))}}]
    (-> (combined/compose-packages [(combined/partition-package options) (combined/db-package options) leaders peace])
        (update :nemesis ->Confirming))))
