<?xml version="1.0" encoding="utf-8"?>
<service>
  <short>cmonha-ui</short>
  <description>Traffic between the nodes of a cmonha-ui cluster: VRRP (keepalived) and the port of the health check. The service cmonha-ui-nodes has their other ports too.</description>
  <port protocol="tcp" port="9201"/>
  <protocol value="vrrp"/>
</service>
