<?xml version="1.0" encoding="utf-8"?>
<service>
  <short>cmonha-ui: users</short>
  <description>The web UI at the virtual IP. The host sees its ports 443 and 80 as 10002 and 10003, and port 9501 of rpc_address as 10004.</description>
  <port protocol="tcp" port="81"/>
  <port protocol="tcp" port="10002-10004"/>
</service>
