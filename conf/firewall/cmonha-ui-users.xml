<?xml version="1.0" encoding="utf-8"?>
<service>
  <short>cmonha-ui: users</short>
  <description>The web UI. Name the users' network as the source. Ports 10002 to 10004 matter only with an earlier address.nft.</description>
  <port protocol="tcp" port="80"/>
  <port protocol="tcp" port="81"/>
  <port protocol="tcp" port="443"/>
  <port protocol="tcp" port="10002-10004"/>
</service>
