// The node's metadata as a template sees it: Go's struct BootstrapNodeMetadata.
import { StringMap, type StructType, type Value } from '../../formats/gotemplate/index.ts';
import { messageStruct } from '../../formats/gotypes/index.ts';
import { isObject, type JsonObject, type JsonValue } from '../../std/json.ts';
import { meshType } from '../mesh/index.ts';

/** Go's field names of the metadata that are not the JSON name in camel case. */
const goNames: Readonly<Record<string, string>> = {
  InstanceName: 'NAME',
  InstanceIPs: 'INSTANCE_IPS',
  MeshID: 'MESH_ID',
  ClusterID: 'CLUSTER_ID',
  PilotSubjectAltName: 'PILOT_SAN',
  IstioProxySHA: 'ISTIO_PROXY_SHA',
  HTTPProxyPort: 'HTTP_PROXY_PORT',
  EnableHBONE: 'ENABLE_HBONE',
  DisableHBONESend: 'DISABLE_HBONE_SEND',
  DNSCapture: 'DNS_CAPTURE',
  DNSAutoAllocate: 'DNS_AUTO_ALLOCATE',
  DNSProxyAddr: 'DNS_PROXY_ADDR',
  CertBaseDir: 'BASE',
  AutoRegisterGroup: 'AUTO_REGISTER_GROUP',
};

export const metadataType: StructType = {
  name: '*model.BootstrapNodeMetadata',
  field: (data, name) => {
    if (name === 'ProxyConfig')
      return { value: messageStruct(meshType('ProxyConfig'), data['PROXY_CONFIG'] as JsonObject) };
    const key = goNames[name] ?? name.replace(/(?<=[a-z0-9])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])/g, '_').toUpperCase();
    const value = data[key] as JsonValue | undefined;
    return { value: isObject(value) ? new StringMap(value as Record<string, string>) : fieldValue(value) };
  },
};

function fieldValue(value: JsonValue | undefined): Value {
  if (typeof value === 'number') return BigInt(value);
  if (value === 'true' || value === 'false') return value === 'true';
  return value ?? '';
}
