# shellcheck shell=sh
# HAProxy tells CMON's reads from its write requests. The lists have the operations that the sources of s9s and ccmgr and the
# API description name, after their path below /v2/. Their kinds follow from how those use them; no real CMON has confirmed them.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

# Logins and logouts may be repeated too. The paths with "none" take no operation.
cat >reads <<'END'
alarm getAlarm getAlarms getStatistics
audit getEntries
auth authenticate authenticateResponse authenticateWithPassword authenticateresponse logout response
backup getAllSnapshotRepositories getBackupSchedules getBackups getBinlogBackups getSnapshotRepositories
cloud getCredentials listCredentials verifyCredentials
clusters availableUpgrades getAccounts getAllClusterInfo getClusterInfo getClusterInfoCacheStatistics
clusters getConfig getMeteringData getSqlProcesses getTopQueries getallclusterinfo getclusterinfo ping
config getConfig getLdapConfig getLicense listTemplates
controller ping
dbversions getClusterTypes getDbVersions getVendors
discovery checkClusterName checkHosts getSshCredentials getSupportedClusterTypes
host getContainers getControllers getServers
imperative dirTree
info ping
jobs getJobInstance getJobInstances getJobLog getStuckJobs
log getLogEntries getLogEntry getLogStatistics
logical_replication getPublications getSubscriptions
maintenance getCurrentMaintenance getMaintenance getNextMaintenance
metatype getMetaTypeInfo getMetaTypes
poolcontrollers assignedController listControllers listcontrollers
process getRunningProcesses
reports getReport getReportTemplates getReports
repositories getRepositories getSupportedSetups
spreadsheets getSpreadsheet getSpreadsheetNames
stat getCpuPhysicalInfo getDbGrowth getInfo getdbgrowth statByName
stat/cmonagent none
stat/prometheus/query none
subscribe_events subscribe
tree cat checkAccess getAcl getObject getTree
users canCreateGroup canCreateUser getGroups getKeys getUserPreferences getUsers whoAmI
watchlists listWatchlists
END
cat >writes <<'END'
alarm ignoreAlarm
auth newpassword passwordReset
backup deleteBackupList deleteBackupRecord deleteSnapshotRepository scheduleBackup snapshotRepository
cloud addCredentials removeCredentials updateCredentials
clusters createAccount createDatabase deleteAccount grantPrivileges revokeAllPrivileges revokePrivileges
clusters setConfig
config setConfig setLdapConfig setLicense unsetConfig
controller heartBeat
host createContainer deleteContainer registerServers setHost shutdownServers start startServers
host unregisterHost unregisterServers
imperative executeExternalScript executeScript removeScript saveScript
jobs cloneJobInstance createJobInstance deleteJobInstance killJobInstance updateJobInstance
logical_replication createPublication createSubscription dropPublication dropSubscription modifyPublication
logical_replication modifySubscription
maintenance addMaintenance removeMaintenance
poolcontrollers removeController setPoolMode setmaxclusterscapacity startController stopController
reports deleteReport generateReport
spreadsheets createSpreadsheet setCell
tree addAcl appendTag chown delete mkdir mkfile move removeAcl removeTag rename rmdir setcontent
users addKey addToGroup changePassword createGroup createUser deleteGroup deleteKey deleteUser
users deleteUserPreferences disable enable removeFromGroup setUser setUserPreferences
watchlists createWatchlist deleteWatchlist updateWatchlist
END

# misjudged LIST KIND: prints the operations that HAProxy does not take for that kind. Each is sent with and without a final
# slash, as by a page that another proxy has served. Only a write request is refused then.
misjudged() {
	host exec cc1 python3 -ISc '
import http.client, json, ssl, sys
connection = http.client.HTTPSConnection("127.0.0.1", 81, timeout=60, context=ssl._create_unverified_context())
headers = {"Sec-Fetch-Site": "same-origin", "Cookie": "cmonha.once=other.1"}
for path, *names in map(str.split, sys.stdin):
    for name in names:
        for end in [""] if name == "none" else ["", "/"]:
            connection.request("POST", f"/single/v2/{path}{end}", json.dumps({"operation": name}).encode(), headers)
            kind = "write" if b"Another proxy" in connection.getresponse().read() else "read"
            if kind != sys.argv[1]:
                print(path + end, name)' "$2" <"$1"
}
are_all() { misjudged "$@" >out && ! grep . out; }

HOSTS_ELECTIONS=no host up cc1
exits 0 cc1 systemctl start cmon
give_certificate cc1
configure cc1 cc1 cluster.advert_interval=50ms ui.follow=no ui.certificate=$CERTIFICATE
exits 0 cc1 cmonha-ui apply
# In its first second a worker refuses such a request with another message.
head -n 1 writes >first
eventually "HAProxy is past its start" are_all first write
is "no write request is taken for a read" are_all writes write
is "no read is taken for a write request" are_all reads read
