(ns jepsen.balsa.member
  "The register workload with membership changes: servers are removed and rejoin without data, or lose their disks."
  (:require [jepsen.balsa.nemesis :as nemesis]
            [jepsen.balsa.register :as register]))

(def ^:private more-time-s
  "How long a run may exceed its time limit to become conclusive. A server is removed or wiped only while all servers are up
  to date, and on a slow machine they rarely catch up between two kills."
  360)

(defn workload
  "Returns the register workload, with the :member and :wipe faults in addition to the requested ones."
  [{:keys [faults] :as opts}]
  (assoc (register/workload opts)
         :more-time more-time-s
         :faults (merge faults (select-keys nemesis/faults [:member :wipe]))))
